package manifest

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
)

const mask = "***"

var (
	// userInText ends at the last @ of a word, because users forget to escape a password.
	userInText  = regexp.MustCompile(`(://)[^\s"]*@`)
	userInValue = regexp.MustCompile(`(?s)^(\s*[\w+.:-]*://)?.+@`)
	digest      = regexp.MustCompile(`@sha\d+:\w*$`)
	query       = regexp.MustCompile(`(://[^\s"?]*\?)[^\s"]+`)
	password    = regexp.MustCompile(`(?is)((?:password|pwd)\s*=|"auths"\s*:|\btoken:\s|"token"\s*:).+`)
)

// MaskCredentials hides the user information and the queries of the URLs in a message.
func MaskCredentials(message string) string {
	return query.ReplaceAllString(userInText.ReplaceAllString(message, "${1}"+mask+"@"), "${1}"+mask)
}

// MaskValue hides the credentials in the value of one field: an address with or without a scheme, a connection string, Docker's logins,
// or a limited token.
func MaskValue(value string) string {
	ofImage := digest.FindString(value)
	value = userInValue.ReplaceAllString(value[:len(value)-len(ofImage)], "${1}"+mask+"@")
	return MaskCredentials(password.ReplaceAllString(value, "${1}"+mask)) + ofImage
}

var (
	// quotation is the part of a parser's error that repeats text of the file.
	quotation = regexp.MustCompile(
		`(?s)(invalid map key|[uU]nsupported map key|invalid Yaml document separator|cannot decode !!\w+|cannot unmarshal number|anchor)[: ].*`)
	alias = regexp.MustCompile(`unknown anchor '(.*)' referenced`)
)

// withoutValues is the error of a parser without the text of the file, which can be a password in a Secret.
func withoutValues(text []byte, refusal error) error {
	if name := alias.FindStringSubmatch(refusal.Error()); name != nil {
		before, _, _ := bytes.Cut(text, []byte("*"+name[1]))
		return fmt.Errorf("line %d: YAML reads a value that begins with * as an alias, and its document has no such anchor. Put the value in quotes",
			1+bytes.Count(before, []byte("\n")))
	}
	return errors.New(quotation.ReplaceAllString(refusal.Error(), "${1} "+mask))
}

// wrongValue is the end of an error about a type. It has the value, which can be a secret.
var wrongValue = regexp.MustCompile(`(?m), got .*$`)

// WithoutValues returns an error about types without the values.
func WithoutValues(err error) string { return wrongValue.ReplaceAllString(err.Error(), "") }
