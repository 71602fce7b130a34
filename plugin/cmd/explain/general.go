package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/finding"
)

var (
	placeholder = regexp.MustCompile(`<[a-z/-]+>`)
	// omitted matches a placeholder without which its sentence is complete: in brackets, or at the end after a colon.
	omitted = regexp.MustCompile(`: <[a-z-]+>(\.)| \([^()]*<[a-z-]+>[^()]*\)| The last \w+ backup: <last>\.`)
	// named matches a noun with its name, and the word that makes an article unnecessary.
	named = regexp.MustCompile(`\b((?i:the|this|no|new|existing) )?(Pod|PVC|Secret|Node|Service|ServiceAccount|StorageClass|CronJob|Deployment|ValdRelease|Function|` +
		`image|repository|request|key|version|cluster|namespace|database|chart|backup|code) "?<[a-z-]+>"?`)
	sentenceStart = regexp.MustCompile(`(^|\. )(the|a|an|some) `)
)

// InGeneral returns an entry without placeholders, for a user who has named no object. Its commands have words in capitals instead.
func InGeneral(entry finding.Entry) finding.Entry {
	fixes := entry.Fixes
	entry.Message, entry.Fixes = prose(entry.Message), nil
	for _, fix := range fixes {
		general := finding.Fix{Purpose: prose(fix.Purpose)}
		for _, argument := range fix.Command {
			general.Command = append(general.Command, placeholder.ReplaceAllStringFunc(argument, capitals))
		}
		// Two fixes with one command are for different facts. The later one needs fewer.
		entry.Fixes = append(slices.DeleteFunc(entry.Fixes, func(other finding.Fix) bool {
			return len(other.Command) > 0 && slices.Equal(other.Command, general.Command)
		}), general)
	}
	return entry
}

// capitals for a placeholder in a command. Many placeholders are a name that only some findings have.
func capitals(of string) string {
	for word, names := range map[string]string{
		"NAME": "name target invalid-name unkept-log kept-server emptied started-empty without-backups retry server " +
			"vald-with-backups switching-vald with-repository backed-up protected unprotected damaged-copy",
		"NAMESPACE": "namespace events", "KIND": "type vald-kind", "KIND/NAME": "type/name xr paused rule",
		"POD": "pod restore-pod", "PVC": "pvc free-pvc owned-pvc unbound-pvc replacing-pvc", "CONTAINER": "crashed-container working-agent", "NODE": "node",
		"SECRET": "secret repository-secret", "KEY": "key", "USER_KEY": "user", "PASSWORD_KEY": "password", "ACCOUNT": "backup-account service-account",
		"IMAGE": "image running", "VERSION": "version current release", "CLAIMS": "claims", "SIZE": "size", "ROLE": "role", "LABELS": "backup-pods",
		"ID": "larger larger-records larger-files larger-steps unconfirmed", "NEW_NAME": "restored",
		"CRONJOB": "cronjob", "JOB": "job", "DEPLOYMENT": "deployment gateway", "STATEFULSET": "agents", "FUNCTION": "function",
		"VALDRELEASE": "vald-release other-release running-release", "OLD": "from", "NEW": "to", "IDS": "ids",
		"DURATION": "gap", "LIMIT": "more-memory", "ANNOTATION": "unneeded", "TIME": "lost-at before-loss",
	} {
		if slices.Contains(strings.Fields(names), strings.Trim(of, "<>")) {
			return word
		}
	}
	return of
}

// prose without placeholders. A test finds a placeholder that has no words here.
func prose(text string) string {
	text = strings.NewReplacer(
		"<memory> of memory, but a volume has only <size>", "more memory than half of a volume", "at least <needed>", "at least twice the memory",
		"StorageClass <class>, which", "a StorageClass that", "was <dimension>", "was the same", "in cluster <clusters>", "in a cluster",
		"<resources>.requests.<resource> is <request>, which is more than the limit of <limit>", "A request for CPU or memory is above its limit",
		"<resources>.requests.<resource> and <resources>.limits.<resource>", "the request and the limit", "needs <needed> of", "needs more",
		"has <size> and cannot shrink to <wanted-size>", "cannot shrink", " to <wanted-size>", "", " at <time>", "", " from <time>", "",
		"The last backup is from <time>. It has <content> (<size>).", "The last backup has succeeded.", " scheduled for <scheduled>", " on schedule",
		" for up to <hold-timeout>", "", " It supports <versions>.", "", " <version> supports revisions up to <latest>.", "", " to <data>.", ".",
		"is in <from>, but <pointer> points to <to>", "is in another place than the spec says", " from <image> to <rewritten>, which is", " to",
		"spec.product is <product>, but <repository> contains <contains>", "spec.product names another product than the repository contains",
		"spec.storage.history is <history>, but up to <gap> pass", "spec.storage.history is shorter than the time",
		"Change to <first> first", "Change to the version in the message first", "only from <first>", "only from that version",
		"lacks <fields>", "lacks some fields", "ValdRelease <other-release>", "the other ValdRelease", "version <version> of", "this version of",
		"with code <exit-code>", "with an error", "Set <image-setting>", "Set agent.image",
		"Chroma's chart <chart>", "Chroma's chart", "<service> has no database <database>", "Postgres lacks the database",
		"<service> does not exist", "The bucket does not exist", "<service> cannot be used: Chroma connects to <host>", "Chroma connects to a host of the bucket",
		"The API server refused <object>", "The API server refused a composed resource", "<object> uses PVC", "Another Pod uses PVC",
		"<object> prepares", "A Job prepares", "<object> could not prepare", "A Job could not prepare", "<object> does not list", "A MemberList does not list",
		"Set <agent-setting>", "Set agent.mode or agent.image", "this <vald-kind>", "this object",
	).Replace(text)
	if omitted.MatchString(text) {
		text = strings.NewReplacer("These ", "Some ", " these ", " some ").Replace(omitted.ReplaceAllString(text, "$1"))
	}
	text = named.ReplaceAllStringFunc(text, func(match string) string {
		parts := named.FindStringSubmatch(match)
		if parts[1] == "" {
			return "the " + parts[2]
		}
		return parts[1] + parts[2]
	})
	text = strings.NewReplacer(
		"<object>", "an object", "<paused>", "the object", "<service>", "Postgres or the bucket", "<component>", "an agent or the gateway",
		"<version>", "the wanted version", "<untested>", "the wanted version", "<new-version>", "this version", "<data>", "another version",
		"<collections>", "some collections", "<repository>", "the repository", "<no-server>", "the Chroma", "<example>", "1.5.9",
		"<indexing>", "regularly", "<saves>", "regularly", "<step>", "index or save", "<history>", "spec.storage.history", "<freed>", "some space",
		"<running-backup>", "backup", "<profile>", "Production",
		"<lacking>", "some data", "<rule>", "the form that the message names", "<agent-mode>", "Enabled", "<agent-image>", "the image",
	).Replace(text)
	return sentenceStart.ReplaceAllStringFunc(text, func(match string) string {
		at := len(match) - len(strings.TrimPrefix(match, ". "))
		return match[:at] + strings.ToUpper(match[at:at+1]) + match[at+1:]
	})
}
