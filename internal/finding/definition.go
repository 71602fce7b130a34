package finding

// Definition is the part of the table for the CompositeResourceDefinition.
func Definition() []Entry {
	return []Entry{
		problem(DefinitionOlder, on(DefinitionCurrent),
			"The CompositeResourceDefinition is older than the function. It lacks <fields>, so the function leaves these fields out of the status.",
			advise("Upgrade the Configuration to the version of the Function.")).
			inGeneral("The CompositeResourceDefinition is older than the function. It lacks some fields, so the function leaves these fields out of the status.").
			because("The API server would refuse the whole status because of one undeclared field."),
		good(StatusDeclared, on(DefinitionCurrent), "The CompositeResourceDefinition declares all fields of the status."),
	}
}
