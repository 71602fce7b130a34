package report

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// MessageUnkeptLog is the message of a volume whose server is told to delete its log.
const MessageUnkeptLog = "Chroma does not keep the log."

// Protected says whether a state promises that a power failure loses nothing.
func Protected(state chroma.VolumeState) bool {
	return state == chroma.VolumeEmpty || state == chroma.VolumeIntact || state == chroma.VolumeIndexRebuilt
}

// A Risk is why data is not protected, although its files are intact. The zero value is no risk.
type Risk struct {
	state   chroma.VolumeState
	message string
}

// Unprotected is the risk that the agent does not know what the server writes. The message says why. Empty: there is no such risk.
func Unprotected(message string) Risk {
	if message == "" {
		return Risk{}
	}
	return Risk{state: chroma.VolumeNotChecked, message: message}
}

// UnknownFormat is the risk of a version outside the table of data formats. The zero version has none.
func UnknownFormat(version compatibility.Version) Risk {
	if version.IsZero() || compatibility.FormatOf(version) != compatibility.FormatUnknown {
		return Risk{}
	}
	return Unprotected("The data format of " + version.Title() + " is unknown.")
}

// UnkeptLog is the risk of a server that does not keep its log.
func UnkeptLog(keepsLog bool) Risk {
	if keepsLog {
		return Risk{}
	}
	return Risk{state: chroma.VolumeLogIncomplete, message: MessageUnkeptLog}
}

// UnlessAtRisk returns the status, unless it promises protection despite a risk. Then the first risk replaces the promise.
func UnlessAtRisk(status chroma.VolumeStatus, risks ...Risk) chroma.VolumeStatus {
	suspect := HasSuspectVectors(status)
	for _, risk := range risks {
		if risk != (Risk{}) && Protected(status.State) {
			status.WasEmpty = status.HadNoData()
			status.State, status.Message, status.Collections = risk.state, risk.message, nil
		}
	}
	return WithSuspectVectors(status, suspect)
}

// MessageFull says why the log is incomplete.
const MessageFull = "Less than 15 % of the volume is free, so Chroma deletes the log."

// Emptied keeps the server from a volume that has lost its data.
func Emptied() chroma.VolumeStatus {
	return chroma.VolumeStatus{State: chroma.VolumeRefused, Emptied: true, Message: "The volume has lost its database."}
}

// CodeDamaged is the exit code of a backup whose copy fails SQLite's check. Its termination message is text for users.
const CodeDamaged = exit.Unhealthy

// TextOf the cause for which no server can write to a volume.
func TextOf(cause chroma.Unwritable) string {
	if cause == chroma.VolumeReadOnly {
		return "The volume is mounted read-only."
	}
	return "The folder of the volume, or a file in it, belongs to another user."
}
