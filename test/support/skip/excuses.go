package skip

// excuses are the tests that may be unable to run with CI set, with the reasons.
func excuses() map[string]string {
	const (
		chart    = "the recordings are Chroma's work, so a clone lacks them. The scheduled workflow compares with the chart itself"
		operator = "the recordings are Vald's work, so a clone lacks them. The golden files of test/render keep our results"
		checkout = "only the scheduled workflow can check out Vald"
		servers  = "it needs the servers of distributed Chroma. Other tests use the answers that it has recorded"
	)
	return map[string]string{
		"TestRecorded":                         chart, // In function/decider/distributed/chart and in test/chartparity.
		"TestAPIServerAcceptsRecordedReleases": operator,
		"TestBuildEqualsRecordings":            operator,
		"TestRecordedFailures":                 operator,
		"TestRecordedStories":                  operator,
		"TestTransferWithDistributedServers":   "it needs the servers of distributed Chroma. Its cases also run with a single node",
		"TestServersAnswerAsObserved":          servers,
		"TestSchemaEqualsCheckout":             checkout,
		"TestTemplateEqualsCheckout":           checkout,
	}
}
