package chromaapi

import (
	"context"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/dustin/go-humanize/english"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

var namePattern = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9._-]{1,510}[a-zA-Z0-9]$`)

const nameRule = "A name has 3 to 512 letters, digits and . _ -, and a letter or digit at both ends. " +
	"It has no two dots in a row, and is no IP address"

// validName is Chroma's rule for collections, and in later versions for databases. These allow one + between names.
func validName(name string) bool {
	valid := func(part string) bool {
		return namePattern.MatchString(part) && !strings.Contains(part, "..") && net.ParseIP(part) == nil
	}
	first, second, two := strings.Cut(name, "+")
	return len(name) <= 512 && valid(first) && (!two || valid(second))
}

// RefuseDatabase says why the server would not create a database or its tenant.
func (s *Server) RefuseDatabase(ctx context.Context, database transfer.Database) (string, error) {
	if utf8.RuneCountInString(database.Tenant) < 3 {
		if err := s.call(ctx, get(pathOf("tenants", database.Tenant)), nil); isAbsent(err) {
			return fmt.Sprintf("The target cannot create the tenant %q: a name needs three characters. "+
				"Choose another with --tenant and --to-tenant.", database.Tenant), nil
		} else if err != nil {
			return "", err
		}
	}
	if database.Name == "" || validName(database.Name) {
		return "", nil
	}
	// No server creates a database without a name. One that checks only the length says so.
	err := s.call(ctx, post(databasesPath(database.Tenant), map[string]string{"name": ""}), nil)
	switch {
	case isTransient(err):
		return "", err
	case err != nil && strings.Contains(err.Error(), "Validation error") && utf8.RuneCountInString(database.Name) >= 3:
		return "", nil
	}
	return fmt.Sprintf("The target cannot create the database %q. %s. Choose another with --database and --to-database.",
		database.Name, nameRule), nil
}

// refusedKeys describes the keys that only older versions of Chroma accept. Empty: there are none.
func refusedKeys(metadata transfer.Metadata) string {
	var keys []string
	for key := range metadata {
		if key == "" || key[0] == '#' || key[0] == '$' {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return ""
	}
	slices.Sort(keys)
	return fmt.Sprintf("the metadata %s %.300s (choose another name with --rename-key OLD=NEW)",
		english.PluralWord(len(keys), "key", ""), transfer.Quoted(keys, len(keys)))
}
