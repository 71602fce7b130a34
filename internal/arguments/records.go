package arguments

import (
	"time"
)

// The commands that move records through the API of a system.
const (
	CommandExport = "export"
	CommandImport = "import"
	CommandCopy   = "copy"
)

// Variables with the credentials for Export.Postgres.
const (
	VariablePostgresUser     = "SYSDB_USERNAME"
	VariablePostgresPassword = "SYSDB_PASSWORD"
	// VariablePostgresCA names a file. The client of Postgres reads it itself.
	VariablePostgresCA = "PGSSLROOTCERT"
)

// A ValdRestart is the last start of an agent that has served before. The API of Vald does not show it.
type ValdRestart struct {
	Time time.Time `json:"time"`
	// Earlier restarts, the latest first. An agent can have lost its index at one of them, and saved a new one since.
	Earlier []time.Time `json:"earlier,omitempty"`
	// Restored is the number of vectors that the agent had after a restore that no backup has followed.
	Restored int64 `json:"restored,omitempty"`
}

// A Chroma is how a Job reaches a server.
type Chroma struct {
	Server      string `help:"URL of the server."`
	Tokens      string `help:"Folder with tokens, one in each file. The command prefers one that may write."`
	Certificate string `help:"Folder with tls.crt, which the server shows, or with ca.crt, which has signed its certificate."`
}

// A Vald is how a Job reaches one ValdRelease.
type Vald struct {
	Gateway string   `help:"Gateway of Vald, as HOST:PORT." name:"vald-gateway"`
	Agents  []string `help:"Each agent that Vald must have, as HOST:PORT." name:"vald-agent"`
}

// Compactors are those of a distributed Chroma to which a Job writes. Zero: the target has none, or their size is unknown.
type Compactors struct {
	Backlog int   `help:"Bytes of large records that may wait for the compactor in a collection."`
	Memory  int64 `help:"Memory limit of the compactors in bytes, for a warning." name:"compactor-memory"`
}

// Export backs up a distributed Chroma or a Vald through its API. It has either a Chroma or a Vald.
type Export struct {
	Chroma   Chroma
	Vald     Vald
	Postgres string `help:"URL of the database that lists the tenants, without credentials."`
	Folder   string `help:"Folder for a temporary copy of the records." required:""`
	UID      string `help:"UID of the object." name:"uid" required:""`
	// Namespace and Name are restic's host. For a Vald, the name is that of ValdBackupName.
	Namespace string         `help:"Namespace of the object." required:""`
	Name      string         `help:"Name of the backups." required:""`
	Product   string         `help:"Product of the image."`
	Image     string         `help:"Image of the server."`
	Keep      map[string]int `help:"Complete snapshots of this object to keep, like daily=7. Without it, all stay."`

	ConfirmLoss  string `help:"ID of the snapshot before a loss of records. It ends the warning and the protection."`
	Restored     string `help:"Last successful restore of the object, as SNAPSHOT@TIME. It can end the warning of a loss."`
	SkipReadBack bool   `help:"Do not read the backup back from the store."`

	ValdRestarts map[string]ValdRestart `help:"Last restart of each agent of Vald, by its name."`
}

// ValdBackupName tells the backups of a ValdOperatorRelease from those of a Chroma with the same name, which has no colon.
func ValdBackupName(name string) string { return "vald:" + name }

func (*Export) name() string { return CommandExport }

// Import restores a backup that was made through the API. It has either a Chroma or a Vald.
type Import struct {
	Chroma   Chroma
	Vald     Vald
	Choice   Choice
	Folder   string     `help:"Folder for a temporary copy of the records." required:""`
	Of       string     `help:"Name of the backups, as NAME or NAMESPACE/NAME." required:""`
	Snapshot string     `default:"latest" help:"ID of the snapshot, or latest."`
	Before   *time.Time `help:"Restore the latest snapshot from before this time."`

	OnlyMissing bool `help:"Accept other data in the target, and overwrite nothing."`
	Overwrite   bool `help:"Accept other data in the target, and overwrite the records that differ."`
	// Plan reports a report.Restore. Without a Chroma or a Vald, it only chooses the backup.
	Plan     bool       `help:"Write no record. Choose the backup, and refuse it as the restore would."`
	Created  *time.Time `help:"With --plan: the object is new, and was created then. Report its data or a missing backup."`
	Postgres string     `help:"URL of the database that lists the tenants, without credentials."`
	Into     string     `help:"Target as NAMESPACE/NAME, for the commands in messages."`
	Secret   string     `help:"Name of the Secret of the repository, for the commands in messages."`

	Compactors Compactors
}

func (*Import) name() string { return CommandImport }

// Copy records from one Chroma to another, or from one Vald to another.
type Copy struct {
	Source      Chroma `prefix:"source-"`
	Target      Chroma `prefix:"target-"`
	SourceVald  Vald   `prefix:"source-"`
	TargetVald  Vald   `prefix:"target-"`
	Choice      Choice
	OnlyMissing bool `help:"Overwrite no record."`
	Delete      bool `help:"Delete the records that only the target has."`
	DryRun      bool `help:"Only compare."`
	Yes         bool `help:"Overwrite and delete. Without it, the command writes nothing if it would have to."`

	KnownTenants []string `help:"Refuse a copy without --tenant if this tenant has collections." name:"known-tenant"`

	Suspect            string   `help:"Why the source is suspect. The copy then only adds records."`
	SuspectCollections []string `help:"Limit --suspect to this name." name:"suspect-collection"`

	Compactors Compactors
}

func (*Copy) name() string { return CommandCopy }
