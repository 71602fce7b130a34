package main

import (
	"fmt"
	"os"

	reasons "github.com/function-chroma/function-chroma/internal/finding"
)

func init() {
	if os.Getenv("PRINT_SURFACE") != "reasons" {
		return
	}
	for _, entry := range reasons.Table() {
		fmt.Println("reason", entry.Reason)
		for _, condition := range entry.Conditions {
			fmt.Println("condition", condition)
			fmt.Println("reason", entry.Reason, "of", condition)
		}
	}
	os.Exit(0)
}
