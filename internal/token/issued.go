package token

import "encoding/json"

// The keys of the Secret with the tokens that the function has issued.
const (
	// KeyAdministrator has the token for the whole server that the Jobs and the plugin use. No entry of spec.access.clients can have this name.
	KeyAdministrator = "system.admin"
	// KeyIssued has all clients in one value. With a key for each, server-side apply could not remove one that a restore has written.
	KeyIssued = "clients.json"
)

// An Issued token, with the entry of spec.access.clients for which it stands.
type Issued struct {
	Name     string `json:"name"`
	Token    string `json:"token"`
	Tenant   string `json:"tenant,omitempty"`
	Database string `json:"database,omitempty"`
	ReadOnly bool   `json:"readOnly,omitempty"`
	Rotation int32  `json:"rotation,omitempty"`
}

// Client that has the token.
func (i Issued) Client() Client {
	return Client{Name: i.Name, Token: i.Token, Tenant: i.Tenant, Database: i.Database, ReadOnly: i.ReadOnly, Issued: true}
}

// IssuedIn the data of that Secret, without the administrator. A value that somebody has damaged has no tokens.
func IssuedIn(data map[string][]byte) []Issued {
	var issued []Issued
	if json.Unmarshal(data[KeyIssued], &issued) != nil {
		return nil
	}
	return issued
}

// IssuedData returns the data of that Secret.
func IssuedData(administrator string, issued []Issued) map[string][]byte {
	list, _ := json.Marshal(append([]Issued{}, issued...)) //nolint:errchkjson // Strings and numbers always encode.
	return map[string][]byte{KeyAdministrator: []byte(administrator), KeyIssued: list}
}

// IssuedClients in the data of that Secret, with the administrator.
func IssuedClients(data map[string][]byte) []Client {
	var clients []Client
	for _, issued := range append(IssuedIn(data), Issued{Name: KeyAdministrator, Token: string(data[KeyAdministrator])}) {
		if issued.Token != "" {
			clients = append(clients, issued.Client())
		}
	}
	return clients
}
