package arguments

import "time"

// The commands in the Pod of a continuous backup.
const (
	CommandContinuous = "continuous"
	CommandAnnounce   = "announce"
)

// Continuous saves the writes of a running server in steps. Its full backups delete no others, so Keep has no effect.
type Continuous struct {
	Backup

	Interval *time.Duration `help:"Time between two steps. Default: 10s."`
}

func (*Continuous) name() string { return CommandContinuous }

// Announce ends with each new report.ContinuousEvents. The container of the steps cannot: its restart would delay them.
type Announce struct {
	Folder string `help:"Folder of the command continuous." required:""`
}

func (*Announce) name() string { return CommandAnnounce }
