package schema

// withDeclaredNames keeps the identity of the PVC while the definition of the first release is still installed. That
// definition has other names for two fields, and without them a lost PVC would look like one that never existed.
func withDeclaredNames(status any, declared map[string]any) {
	content, _ := status.(map[string]any)
	properties, _ := declared["properties"].(map[string]any)
	for name, stored := range map[string]string{"pvcUID": "claimUID", "acceptedPVC": "acceptedClaim"} {
		if value, written := content[name]; written && properties[name] == nil && properties[stored] != nil {
			content[stored] = value
		}
	}
}
