package finding

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// InGeneral returns an entry without placeholders, for a reader who has named no object. A text without a general wording of its
// own loses the names after its nouns: "Pod <pod> is ready" becomes "The Pod is ready". Commands get words in capitals.
func (e Entry) InGeneral() Entry {
	fixes := e.Fixes
	e.Message, e.Fixes = endingWith(".", cmp.Or(e.General, withoutNames(e.Message))), nil
	for _, fix := range fixes {
		general := Fix{Purpose: cmp.Or(fix.General, withoutNames(fix.Purpose))}
		for _, argument := range fix.Command {
			general.Command = append(general.Command, placeholder.ReplaceAllStringFunc(argument, capitals))
		}
		// Two fixes with one command are for different facts. The later one needs fewer.
		e.Fixes = append(slices.DeleteFunc(e.Fixes, func(other Fix) bool {
			return len(other.Command) > 0 && slices.Equal(other.Command, general.Command)
		}), general)
	}
	return e
}

// named matches a noun with the placeholder for its name, after the start of a sentence or a word that replaces an article.
var named = regexp.MustCompile(`(^|\. )?\b((?i:the|this|no|new|other|existing) )?(Pod|PVC|Secret|Node|Service|ServiceAccount|StorageClass|CronJob|` +
	`Deployment|ValdRelease|Function|image|repository|request|key|version|cluster|namespace|database|chart|backup|code) <[a-z-]+>`)

func withoutNames(template string) string {
	for _, match := range named.FindAllStringSubmatch(template, -1) {
		article := "the "
		if match[1] != "" || strings.HasPrefix(template, match[0]) {
			article = "The "
		}
		template = strings.Replace(template, match[0], match[1]+cmp.Or(match[2], article)+match[3], 1)
	}
	return template
}

// capitals for a placeholder in a command: its name, unless users know it by another word.
func capitals(of string) string {
	name := strings.Trim(of, "<>")
	for word, names := range map[string]string{
		"NAME": "target", "NAMESPACE": "events", "KIND": "type vald-kind", "KIND/NAME": "type/name xr paused resumed rule", "POD": "restore-pod",
		"CONTAINER": "crashed-container working-agent", "SECRET": "repository-secret", "USER_KEY": "user", "PASSWORD_KEY": "password",
		"ACCOUNT": "backup-account service-account", "IMAGE": "running", "VERSION": "current release", "LABELS": "backup-pods",
		"ID": "larger newer", "NEW_NAME": "restored", "STATEFULSET": "agents", "VALDRELEASE": "vald-release other-release running-release",
		"OLD": "from", "NEW": "to", "DURATION": "gap", "LIMIT": "more-memory", "SIZE": "more-space", "ANNOTATION": "unneeded", "TIME": "lost-at before-loss now",
	} {
		if slices.Contains(strings.Fields(names), name) {
			return word
		}
	}
	return strings.ToUpper(name)
}
