// Package arguments has the agent's commands and their flags. The function and the plugin write them, and the agent and the simulator read
// them.
//
// A field with the tag "help" is a flag. Its other tags are "name", "short", "default", "enum", "required" and "always". The fields of an
// inner struct are flags too, after its "prefix".
//
// The function compares the arguments with those of running Pods. So never change how a flag is written, or the order of the fields.
// The commands backup, continuous, announce and snapshots run with the image of the server's Pod, which an upgrade of the function does not
// replace. So the first three must work without a flag that you add, and snapshots can get no new flag.
package arguments

import (
	"time"

	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// The commands that run in a cluster.
const (
	CommandPrepare   = "prepare"
	CommandWatch     = "watch"
	CommandReport    = "report"
	CommandBackup    = "backup"
	CommandRestore   = "restore"
	CommandSnapshots = "snapshots"
	CommandGateway   = "gateway"
	CommandProxy     = "proxy"
)

// Prepare a volume for the next server.
type Prepare struct {
	Folder  string                  `help:"Folder of the volume." required:""`
	PVC     string                  `always:"" help:"UID of the PVC." name:"pvc"`
	Version compatibility.Version   `help:"Version of the server, like chroma=1.5.9." required:""`
	KeepLog bool                    `default:"true" help:"Keep the log, so that a damaged index can be built again."`
	Known   []compatibility.Version `help:"Versions that opened the data, from the version record of the function."`
	Last    compatibility.Version   `help:"Version that opened the data last, from the version record of the function."`
	Unknown bool                    `help:"The function does not know which versions opened the data. Only the volume can decide."`
	// Annotation can have all annotations of the Chroma. Only those that allow a version are written.
	Annotation compatibility.Overrides `help:"Annotation of the Chroma that allows a version."`
	// Compact is the value of the annotation. The volume remembers it, because this command runs again after a reboot.
	Compact       string `help:"Give space back and erase deleted data, once for each value."`
	RemoveFolders bool   `help:"With --compact, also remove the folders *.damaged and lost-*."`
	Tuning        string `enum:",None,Standard,LargeCollection" help:"What to add to the database to speed up requests. Default: Standard."`
}

func (*Prepare) name() string { return CommandPrepare }

// Request to open the data that the arguments make.
func (p *Prepare) Request() versions.Request {
	return versions.Request{Wanted: p.Version, Known: p.Known, Last: p.Last, Unknown: p.Unknown, Overrides: p.Annotation}
}

// Watch the volume of a running server. An empty field is not written, so the agent uses its default.
type Watch struct {
	Folder  string `help:"Folder of the volume." required:""`
	Address string `default:":8001" help:"Address at which to answer the plugin."`
	Backups string `default:":8003" help:"Address at which to answer backups."`
	Server  string `default:"http://localhost:8000" help:"URL of the server."`
	// Without a folder with tokens, the server needs none.
	Tokens      string `help:"Folder with the tokens of clients."`
	Certificate string `help:"Folder with the certificate of the proxy. Without it, the proxy does not use TLS."`
	// History is a pointer, because a user can choose 0.
	History *time.Duration `help:"How long the log keeps old states. Default: 48h."`
	// LimitedTokens have a Secret of their own, so that nothing mistakes them for tokens of the whole server.
	LimitedTokens   string `help:"Folder with the tokens for one tenant or database."`
	IssuedTokens    string `help:"Folder with the tokens that the function has issued."`
	Continuous      bool   `help:"Serve a continuous backup. The history then lasts at least an hour."`
	OnlyCorrections bool   `help:"Correct the answers to filters, but do not speed them up."`
}

func (*Watch) name() string { return CommandWatch }

// Report passes a changed status of the volume from Watch to the function. It does not mount the volume.
type Report struct{}

func (*Report) name() string { return CommandReport }

// Gateway holds the requests of clients while the server restarts.
type Gateway struct {
	Server      string         `help:"URL of the server." required:""`
	HoldTimeout *time.Duration `help:"How long a request waits for the server. Default: 60s."`
	// Without a folder with tokens, the server needs none.
	Tokens        string `help:"Folder with the tokens of clients. The gateway holds only requests with a valid token."`
	LimitedTokens string `help:"Folder with the tokens for one tenant or database."`
	IssuedTokens  string `help:"Folder with the tokens that the function has issued."`
	Certificate   string `help:"Folder with the certificate that the gateway and the server share. Without it, neither uses TLS."`
	Distributed   bool   `help:"The server is distributed Chroma: also hold requests while its log restarts."`
}

// Variables of the gateway and the proxy. They are no flags, because both can keep the image of an earlier agent.
const (
	// VariableBacklogFile names the file with the value of Compactors.Backlog.
	VariableBacklogFile = "COMPACTOR_BACKLOG_FILE"
	// VariableOrigins has the origins that the server allows in browsers, with spaces between them. With them, a gateway can answer a page
	// before it has reached the server.
	VariableOrigins = "CORS_ALLOW_ORIGINS"
)

func (*Gateway) name() string { return CommandGateway }

// Proxy checks the tokens in front of a frontend of distributed Chroma.
type Proxy struct {
	Server        string `help:"URL of the frontend." required:""`
	Tokens        string `help:"Folder with the tokens of clients."`
	LimitedTokens string `help:"Folder with the tokens for one tenant or database."`
	IssuedTokens  string `help:"Folder with the tokens that the function has issued."`
	Certificate   string `help:"Folder with the certificate. Without it, the proxy does not use TLS."`
}

func (*Proxy) name() string { return CommandProxy }

// Backup the database of a running server.
type Backup struct {
	Agent     string         `help:"URL of the agent beside the server." required:""`
	Folder    string         `help:"Folder for a temporary copy of the database." required:""`
	UID       string         `help:"UID of the Chroma." name:"uid" required:""`
	Namespace string         `help:"Namespace of the Chroma." required:""`
	Name      string         `help:"Name of the Chroma." required:""`
	Product   string         `always:"" help:"Product of the image."`
	Image     string         `help:"Image of the server."`
	Keep      map[string]int `help:"Complete snapshots of this Chroma to keep, like daily=7. Without it, all stay."`

	ConfirmLoss  string `help:"ID of the snapshot before a loss of records. It ends the warning and the protection."`
	Restored     string `help:"Last successful restore of the object, as SNAPSHOT@TIME. It can end the warning of a loss."`
	SkipReadBack bool   `help:"Do not read the backup back from the store."`
	Replacement  string `help:"ID of the restore with which a user has replaced the volume."`
}

// ConfirmLoss is the argument that the plugin adds to a Backup or an Export.
func ConfirmLoss(id string) string { return "--confirm-loss=" + id }

func (*Backup) name() string { return CommandBackup }

// Restore a backup into an empty volume.
type Restore struct {
	Folder   string `help:"Folder of the volume." required:""`
	Of       string `help:"Chroma whose data is in the backup, as NAME or NAMESPACE/NAME." required:""`
	Snapshot string `default:"latest" help:"ID of the snapshot, or latest."`
	// Before is a pointer, because a user can name the zero time.
	Before   *time.Time `help:"Restore the latest snapshot from before this time."`
	At       *time.Time `help:"Restore the records as they were at the end of this second."`
	OnCreate bool       `help:"Succeed without a restore if the repository provably has no backup of this Chroma."`
	Origin   string     `help:"Fingerprint of spec.storage.source. Fail unless the backup descends from that source."`
	// ID begins with the UID of the Chroma and a slash. With it, the command may report a report.Restore.
	ID string `help:"Tells the restores of one volume apart." name:"id"`
}

// VariableNeedsData is not empty if the volume has had data. If it is empty now, restore leaves it alone, and prepare
// keeps the server from starting.
const VariableNeedsData = "CHROMA_NEEDS_DATA"

// Variables of prepare and watch. They are no flags, because the function compares those with running Pods.
const (
	// VariableVolume is the PVC as NAMESPACE/NAME, for the errors of clients.
	VariableVolume = "CHROMA_VOLUME"
	// VariableMemoryLimit is the limit of the server in bytes. Without one, Kubernetes gives the memory of the Node.
	VariableMemoryLimit = "CHROMA_MEMORY_LIMIT"
	// VariableNodeStorage is how many bytes of the Node's own disk the kubelet gives to Pods.
	VariableNodeStorage = "CHROMA_NODE_STORAGE"
)

// CommandHold comes before the arguments of a backup during a restore, so that a manual Job fails. It is no flag, because
// a backup ignores the flags that it does not know.
const CommandHold = "hold"

func (*Restore) name() string { return CommandRestore }

// Snapshots of a Chroma in the repository.
type Snapshots struct {
	Of string `help:"Chroma whose backups to list, as NAMESPACE/NAME." required:""`
}

// Variables of snapshots. They are no flags, because the list must also work with the image of the server's Pod.
const (
	// VariableListedSnapshot has the ID of a snapshot with steps. The list then ends their chain with that snapshot.
	VariableListedSnapshot = "CHROMA_LISTED_SNAPSHOT"
	// VariableReadSnapshot has the ID of a backup to read from the store. Its entry in the list then has ProvenAt.
	VariableReadSnapshot = "CHROMA_READ_SNAPSHOT"
)

func (*Snapshots) name() string { return CommandSnapshots }

// CodeOfParser is the exit code of an agent that cannot read its arguments, because its image has another version than the function or the plugin.
const CodeOfParser = 80
