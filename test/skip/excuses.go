package skip

// excuses are the tests that may be unable to run with CI set, with the reasons.
func excuses() map[string]string {
	return map[string]string{}
}
