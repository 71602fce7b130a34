package finding

// Lint is the part of the table for what only the checks of files find. Each check prints a message of its own, with the values.
func Lint() []Entry {
	check := func(why Reason, message, fix string) Entry { return problem(why, on(), message, advise(fix)) }
	const correct = "Correct the field that the message names."
	return []Entry{
		check(FileUnreadable, "A file cannot be read as YAML or JSON.", "Correct the line that the message names."),
		check(PartIgnored, "A file or a part of it is not checked, like a file without a kind, or the first of two equal keys.",
			"If it is meant for the cluster, correct it."),
		check(SettingsAssumed, "The files do not say clearly which settings the function has.", "Name them with --input, --composition or --claims."),
		check(InvalidObject, "kubectl or the API server would refuse the object, or does not know a part of it.", correct),
		check(DuplicateObject, "One folder has an object twice, and kubectl applies one over the other.", "Remove or rename one of them."),
		check(UnusableValue, "The API server accepts a value, but a composed resource or the server cannot work well with it.", correct),
		check(ImplausibleAmount, "An amount of CPU, memory or storage is far too small or too large.", "Check its unit."),
		check(OpenToEveryone, "The Service can be reached from outside the cluster, and clients need no token.",
			"Set spec.access.clients, or use the type ClusterIP."),
		check(KeyWithoutValue, "The API server drops a key without a value, so a protection is off.", "Add the value."),
		check(GeneratedName, "Backups belong to a name. An object with a generated name starts empty after a disaster.", "Set metadata.name."),
		check(DoubtfulAnnotation, "An annotation has no effect, or does not belong in Git.", "Correct or remove it."),
		check(NoMemoryLimit, "Without a memory limit, a server can exhaust its Node, and no alert warns you.", "Set spec.resources.limits.memory."),
		check(BackupsNeverDeleted, "Without spec.backup.keep, no backup is ever deleted, so the repository grows without a limit.",
			"Set spec.backup.keep, like {last: 3, daily: 7, weekly: 4, monthly: 6}."),
		check(CeilingTooLow, "spec.storage.maxSize or spec.maxMemory is below the present size, which then never grows.", "Raise the ceiling, or remove it."),
		check(QuotaTooSmall, "A ResourceQuota of the files would refuse a PVC.", "Raise the quota, or request less."),
		check(IneffectiveTokens, "A Secret does not give its clients the access that it seems to give.", correct),
		check(ChangeNotCompared, "The files of --previous do not show whether the function accepts a change.",
			"Add the earlier file of the object to --previous. If only the cluster knows the answer, follow the message."),
		check(ClusterRemoved, "A cluster is no longer active, so the function deletes its Vald.", "Copy its vectors first, with kubectl chroma copy."),
	}
}
