package restore

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/words"
)

// longestMessage of a restore in bytes. The function copies it into the status and a condition.
const longestMessage = 2000

const volumeHasData = "The volume has data, so no backup is restored."

func shortened(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	return strings.ToValidUTF8(text[:max(0, bytes-len("…"))], "") + "…"
}

// localAddress is how Go's errors name the own end of a connection.
var localAddress = regexp.MustCompile(`\b(tcp|udp) \S+:\d+->`)

// forStatus returns an error whose text is short, and the same in each attempt.
func forStatus(err error) error {
	if err == nil {
		return nil
	}
	text := localAddress.ReplaceAllString(err.Error(), "$1 ")
	return exit.With(exit.CodeOf(err), errors.New(shortened(text, longestMessage)))
}

func foundRecords(chosen repository.Chosen) report.Restore {
	return report.Restore{Found: report.FoundRecords, Snapshot: chosen.ID, Message: fmt.Sprintf(
		"Chose the snapshot %.8s of %s from %s. It has %s.",
		chosen.ID, chosen.Of, chosen.Time.UTC().Format(time.RFC3339), words.Count(chosen.Records, "record"))}
}

func (i Import) foundData(data string) report.Restore {
	return report.Restore{Found: report.FoundData, Message: fmt.Sprintf(
		"The server has %s, so no backup is restored. To add the records that only the backup has: %s",
		data, i.command("restore", catalog.Latest, "--into", i.targetName(), "--only-missing"))}
}

// recordsLabel names the records that the target has as the backup has them.
func recordsLabel(result transfer.Report) string {
	if len(result.Suspects()) > 0 {
		return "Records restored from a suspect backup"
	}
	return "Verified records"
}

// counts describes a restore without a failure.
func (i Import) counts(result transfer.Report) []string {
	total := result.Total()
	sentences := []string{fmt.Sprintf("%s: %s.", recordsLabel(result), words.Number(total.Written+total.Equal))}
	add := func(format string, count int) {
		if count > 0 {
			sentences = append(sentences, fmt.Sprintf(format, words.Number(count)))
		}
	}
	add("The target had %s of them already.", total.Equal)
	overwritten := total.Different - total.Kept
	add("Missing records written: %s.", total.Written-overwritten)
	add("Records overwritten: %s.", overwritten)
	add("Records that differ from the backup and were kept: %s.", total.Kept)
	var metadataOverwritten, metadataKept int
	for _, collection := range result.Collections {
		switch {
		case !collection.OtherMetadata:
		case i.Overwrite && collection.Suspect == "":
			metadataOverwritten++
		default:
			metadataKept++
		}
	}
	add("Collections whose metadata was overwritten: %s.", metadataOverwritten)
	add("Collections that had other metadata and kept their values: %s.", metadataKept)
	return sentences
}

// refuseOtherData adds the commands that accept such data.
func (i Import) refuseOtherData(cause error, chosen repository.Chosen) error {
	commands := ".\nTo write only the missing records: " + i.restoreAgain(chosen, "--only-missing") +
		"\nTo also overwrite the records that differ: " + i.restoreAgain(chosen, "--overwrite")
	const longestCause = 400
	if len(commands) > longestMessage-longestCause { // A part of a command would choose other collections.
		commands = fmt.Sprintf(". Restore %.8s again with --only-missing, or with --overwrite", chosen.ID)
	}
	return exit.Errorf(exit.Refused, "%s%s", shortened(cause.Error(), longestCause), commands)
}

// refuseSuspect ends a restore that would have to overwrite records with those of a suspect collection.
func (i Import) refuseSuspect(chosen repository.Chosen, result transfer.Report) error {
	code := exit.Refused
	if result.Applied {
		code = exit.Unhealthy
	}
	cause := fmt.Sprintf("the backup is suspect, so it does not overwrite the records that differ: %d. %.400s "+
		"Choose another backup.", result.Total().Kept, strings.Join(result.Problems(), " "))
	command := "\nTo write only the missing records: " + i.restoreAgain(chosen, "--only-missing")
	if len(cause)+len(command) > longestMessage { // See refuseOtherData.
		command = ""
	}
	return exit.Errorf(code, "%s%s", cause, command)
}

// refuseFiles has the commands that bring a backup of files into a running Chroma.
func (i Import) refuseFiles(chosen repository.Chosen) error {
	cause := fmt.Sprintf("the backup %.8s has the files of a volume. Restore it into a new Chroma, and then", chosen.ID)
	name := fmt.Sprintf("restored-%.8s", chosen.ID)
	words := append([]string{"copy", name, i.targetName()}, choiceFlags(i.Choice)...)
	if len(i.Choice.Tenants) == 0 {
		words = append(words, "--all-tenants")
	}
	if i.OnlyMissing {
		words = append(words, "--only-missing")
	}
	first := cause + " copy its records. You can delete that Chroma and its PVC after these commands:\n" +
		i.command(append(i.restoreOf(chosen), "--name", name, "--wait")...)
	second := i.command(words...)
	if len(first)+len(second) >= longestMessage {
		second = "Then run kubectl chroma copy with the flags of this restore."
	}
	instead := "\nTo replace all data of a single node instead: " +
		i.command(append(i.restoreOf(chosen), "--into", i.targetName(), "--replace")...)
	// A user who asks for some records wants to keep the others.
	if len(first)+len(second)+len(instead) >= longestMessage || i.OnlyMissing || i.Overwrite || len(choiceFlags(i.Choice)) > 0 {
		instead = ""
	}
	return exit.Errorf(exit.Refused, "%s\n%s%s", first, second, instead)
}

func (i Import) restoreAgain(chosen repository.Chosen, flag string) string {
	into := []string{"--into", i.targetName(), flag}
	return i.command(slices.Concat(i.restoreOf(chosen), into, choiceFlags(i.Choice))...)
}

func (i Import) restoreOf(chosen repository.Chosen) []string {
	of, _ := objectOf(chosen.Of)
	words := []string{"restore", fmt.Sprintf("%.8s", chosen.ID), "--of", of}
	if i.Secret != "" {
		words = append(words, "--secret", i.Secret)
	}
	return words
}

// targetName is how the plugin names the target.
func (i Import) targetName() string {
	_, name, _ := strings.Cut(i.Into, "/")
	name = cmp.Or(name, "NAME")
	if i.Vald.Gateway != "" {
		return "vor/" + name
	}
	return name
}

// command of the plugin in the namespace of the target, for a shell.
func (i Import) command(words ...string) string {
	namespace, _, _ := strings.Cut(i.Into, "/")
	words = slices.Concat([]string{"kubectl", "chroma"}, words, []string{"-n", cmp.Or(namespace, "NAMESPACE")})
	return finding.Fix{Command: words}.Line()
}

// choiceFlags have the same names in the plugin.
func choiceFlags(choice arguments.Choice) []string {
	return arguments.Write(&arguments.Copy{Choice: choice})[1:]
}
