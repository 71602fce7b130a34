// Package setup has the steps of an installation that manifests cannot express. The plugin and the hooks of the Helm chart run them.
//
// # A refused definition
//
// Crossplane derives a CRD from each definition (XRD). If the API server refuses the CRD, the Configuration is still healthy, and the
// previous CRD stays. Crossplane reports the cause only in an event, which can be about an earlier version. So the plugin and the chart's
// Job send the CRD to the API server in a dry run, and print its answer.
package setup
