package report

// Tenants is the line in the log of the Job that lists the tenants of a distributed Chroma.
type Tenants struct {
	Names []string `json:"tenants"`
}
