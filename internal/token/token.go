// Package token reads the Secrets with the tokens of clients. The agent and the plugin share it, so that both give a client the same
// permissions.
package token

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// HeaderRestore marks the requests of a restore. Meanwhile, the proxy creates no tenant and no database for a token.
const HeaderRestore = "X-Chroma-Restore"

// HeaderRevoke asks a proxy or a gateway to refuse the token of the request from now on, even if its Secret keeps it.
// The status 410 confirms that.
const HeaderRevoke = "X-Chroma-Revoke"

// A Scope is the data that a token opens. The zero value is the whole server. Without a database, it is all databases of the tenant.
type Scope struct {
	Tenant, Database string
}

// Limited says whether the scope is less than the whole server.
func (s Scope) Limited() bool { return s != Scope{} }

// Contains says whether another scope is a part of this one, or the same.
func (s Scope) Contains(other Scope) bool {
	return !s.Limited() || s.Tenant == other.Tenant && (s.Database == "" || s.Database == other.Database)
}

// Home is the database with which a client starts. Chroma's clients have the same defaults.
func (s Scope) Home() Scope {
	return Scope{Tenant: cmp.Or(s.Tenant, "default_tenant"), Database: cmp.Or(s.Database, "default_database")}
}

// String is a part of a sentence.
func (s Scope) String() string {
	switch {
	case !s.Limited():
		return "the whole server"
	case s.Database == "":
		return fmt.Sprintf("tenant %q", s.Tenant)
	}
	return fmt.Sprintf("tenant %q, database %q", s.Tenant, s.Database)
}

// A Client is one key of a Secret, or one entry of spec.access.clients.
type Client struct {
	Scope

	Name     string
	Token    string
	ReadOnly bool
	// InLimitedSecret is also true if the value is too wrong to have a scope.
	InLimitedSecret bool
	// Issued says that the function has issued the token.
	Issued bool
	// Problem says why the proxy does not accept this entry, and never has a token. Empty: the proxy accepts it.
	Problem string
}

// The fields of a value in the Secret of limited tokens.
const (
	fieldToken    = "token"
	fieldTenant   = "tenant"
	fieldDatabase = "database"
	fieldReadOnly = "readOnly"
)

// Clients in the data of both Secrets of the user, and those with issued tokens, sorted by name. Of the entries with the same token, the proxy
// accepts at most one.
func Clients(whole, limited map[string][]byte, issued ...Client) []Client {
	clients := make([]Client, 0, len(whole)+len(issued)+len(limited))
	for _, name := range slices.Sorted(maps.Keys(whole)) {
		client := Client{Name: name, Token: strings.TrimSpace(string(whole[name])), ReadOnly: strings.HasPrefix(name, v1alpha1.ReaderPrefix)}
		if client.Token == "" {
			client.Problem = "the token is empty"
		} else if strings.ContainsAny(client.Token, "\r\n") { // No header can carry it.
			client.Problem = "the token has several lines: an entry with a tenant belongs in the Secret of limited tokens"
		}
		clients = append(clients, client)
	}
	clients = append(clients, issued...)
	for _, name := range slices.Sorted(maps.Keys(limited)) {
		clients = append(clients, parseLimited(name, limited[name]))
	}
	refuseDuplicates(clients)
	slices.SortStableFunc(clients, func(a, b Client) int { return cmp.Compare(a.Name, b.Name) })
	return clients
}

// refuseDuplicates so that a second entry never widens a token. The entries for the whole server come first.
func refuseDuplicates(clients []Client) {
	byToken := map[string][]*Client{}
	for i := range clients {
		if client := &clients[i]; client.Token != "" {
			byToken[client.Token] = append(byToken[client.Token], client)
		}
	}
	for _, same := range byToken {
		chosen := same[0]
		for _, client := range same[1:] {
			if client.hasScope() && chosen.hasScope() { // Neither scope is certainly the narrower one.
				chosen.Problem = cmp.Or(chosen.Problem, sameToken(client))
			} else if client.hasScope() || !chosen.ReadOnly {
				chosen = client
			}
		}
		for _, client := range same {
			if client != chosen {
				client.Problem = cmp.Or(client.Problem, sameToken(chosen))
				chosen.ReadOnly = chosen.ReadOnly || client.ReadOnly
			}
		}
	}
}

// hasScope also counts a scope that is too wrong to read.
func (c Client) hasScope() bool { return c.InLimitedSecret || c.Limited() }

func sameToken(other *Client) string { return "the client " + other.Name + " has the same token" }

// parseLimited is strict, because a mistyped or empty database would otherwise open the whole tenant.
func parseLimited(name string, value []byte) Client {
	client := Client{Name: name, InLimitedSecret: true}
	fields, decoder := map[string]string{}, yaml.NewDecoder(bytes.NewReader(value))
	if decoder.Decode(&fields) != nil || !errors.Is(decoder.Decode(&yaml.Node{}), io.EOF) { // The errors quote the value.
		client.Problem = "the value must be one YAML mapping with one text for each field, like {token: TOKEN, tenant: acme, database: shop}"
		return client
	}
	client.Token, client.Scope = strings.TrimSpace(fields[fieldToken]), Scope{Tenant: fields[fieldTenant], Database: fields[fieldDatabase]}
	client.ReadOnly = fields[fieldReadOnly] == "true" || strings.HasPrefix(name, v1alpha1.ReaderPrefix)
	client.Problem = problemOf(fields)
	return client
}

// ProblemVariable is that of an entry in which a tool can still replace the token.
const ProblemVariable = "the field token begins with $, like a variable that was not replaced"

func problemOf(fields map[string]string) string {
	for field := range fields {
		if !slices.Contains([]string{fieldToken, fieldTenant, fieldDatabase, fieldReadOnly}, field) {
			return "the value has an unknown field: use only token, tenant, database and readOnly" // The field could be a token.
		}
	}
	if token := strings.TrimSpace(fields[fieldToken]); token == "" || strings.ContainsFunc(token, unicode.IsSpace) {
		return "the field token is empty or has a space"
	}
	if strings.HasPrefix(fields[fieldToken], "$") { // Everybody could guess it.
		return ProblemVariable
	}
	if readOnly, set := fields[fieldReadOnly]; set && readOnly != "true" && readOnly != "false" {
		return "the field readOnly must be true or false"
	}
	for _, field := range []string{fieldTenant, fieldDatabase} {
		if name, set := fields[field]; set || field == fieldTenant {
			if err := CheckName(name); err != nil {
				return "the field " + field + " " + err.Error()
			}
		}
	}
	return ""
}

// CheckName of a tenant or a database. The proxy refuses the paths that other names need.
func CheckName(name string) error {
	switch {
	case name == "":
		return errors.New("is empty")
	case name == "*":
		return errors.New("takes no wildcard: without a database, a token opens the whole tenant")
	case name == "." || name == "..":
		return errors.New("must not be . or ..") //nolint:revive,staticcheck // The dots are names.
	case !utf8.ValidString(name):
		return errors.New("must be UTF-8")
	case strings.ContainsAny(name, `/\`), strings.ContainsFunc(name, unicode.IsControl), name != strings.TrimSpace(name):
		return errors.New("must not have slashes, control characters, or spaces at its ends")
	}
	return nil
}

// Value of the client's key in its Secret.
func (c Client) Value() []byte {
	if !c.Limited() {
		return []byte(c.Token)
	}
	value, _ := yaml.Marshal(struct { // Strings always encode.
		Token    string `yaml:"token"`
		Tenant   string `yaml:"tenant"`
		Database string `yaml:"database,omitempty"`
		ReadOnly bool   `yaml:"readOnly,omitempty"`
	}{c.Token, c.Tenant, c.Database, c.ReadOnly})
	return value
}

// Administrator is the client whose token the plugin and the Jobs use. It is for the whole server, and can change data if any such client can.
func Administrator(clients []Client) (Client, bool) {
	usable := slices.DeleteFunc(slices.Clone(clients), func(c Client) bool { return c.hasScope() || c.Problem != "" })
	if len(usable) == 0 {
		return Client{}, false
	}
	if at := slices.IndexFunc(usable, func(c Client) bool { return c.Issued && c.Name == KeyAdministrator }); at >= 0 {
		return usable[at], true
	}
	return usable[max(0, slices.IndexFunc(usable, func(c Client) bool { return !c.ReadOnly }))], true
}
