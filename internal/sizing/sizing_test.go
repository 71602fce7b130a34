package sizing

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestMonitoringUsesSameFormula(t *testing.T) {
	server := fmt.Sprintf(" + %de6", Memory(0, 0, 0)/1e6)
	for _, tc := range []struct{ file, want string }{
		{"alerts.yaml", "(chroma_index_memory_bytes" + server + ")"},
		{"alerts.yaml", fmt.Sprintf("resource=\"memory\"} > 0) ) > %v unless", SafeShare)},
		{"dashboard.json", "}" + server + `"`},
	} {
		text, err := os.ReadFile("../../examples/monitoring/" + tc.file)
		if err != nil || !strings.Contains(strings.Join(strings.Fields(string(text)), " "), tc.want) {
			t.Errorf("%s: want %q: %v", tc.file, tc.want, err)
		}
	}
}
