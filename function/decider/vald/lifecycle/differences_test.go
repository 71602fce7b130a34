package lifecycle

// differences from the recorded stories of the Vald Operator, by story and change, with the reason.
func differences() map[[2]string]string {
	return map[[2]string]string{
		{"id-lost-and-back", "clear spec.infrastructure[0].clusters[1].id"}: "The function uses the last id.",
	}
}
