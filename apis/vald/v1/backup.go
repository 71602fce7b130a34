package v1

import chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"

// LabelOperatorRelease has the name of the ValdOperatorRelease on the Pods that back up or restore its vectors, and on the objects of its
// backups. A Chroma can have the same name, so they do not have its label.
const LabelOperatorRelease = Group + "/operator-release"

// BackupName of the CronJob that backs up a ValdOperatorRelease. A long name ends with a hash.
func BackupName(name string) string { return chroma.CronJobName(name, "-vald-backup") }
