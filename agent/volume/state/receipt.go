package state

import "github.com/function-chroma/function-chroma/internal/receipt"

// ChangeReceipt of a volume, and return it from before and after. If the file cannot be written, both are the same, so
// a backup never has a number that the volume has not stored.
func ChangeReceipt(
	folder string, change func(receipt.Receipt) receipt.Receipt,
) (before, after receipt.Receipt, err error) {
	s, err := Read(folder)
	if err != nil {
		return before, before, err
	}
	before = s.Receipt
	if s.Receipt = change(before); s.Receipt == before {
		return before, before, nil
	}
	if err := Write(folder, s); err != nil {
		return before, before, err
	}
	return before, s.Receipt, nil
}
