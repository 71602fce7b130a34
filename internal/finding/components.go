package finding

// componentSettings is the part of Distributed for the settings of the components.
func componentSettings() []Entry {
	return []Entry{
		problem(SettingsOutdated, on(RestartPending),
			"These components get the fixes and settings of the installed function only with a restart: <components>.",
			do("To restart all components, tier by tier", "kubectl chroma restart <name> -n <namespace>")).
			inGeneral("Some components get the fixes and settings of the installed function only with a restart.").
			because("Upgrading function-chroma or changing its settings restarts no component."),
		good(SettingsCurrent, on(RestartPending), "No component waits for a restart."),
		problem(DependsOnOneNode, on(), "The loss of one Node can stop this Chroma:",
			advise("Run the log, the query service and the compactor on at least two Nodes each.")).
			because("Kubernetes does not replace the Pod of a StatefulSet on a lost Node."),
	}
}
