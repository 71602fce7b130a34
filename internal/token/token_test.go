package token

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func data(texts map[string]string) map[string][]byte {
	out := map[string][]byte{}
	for key, text := range texts {
		out[key] = []byte(text)
	}
	return out
}

func TestLimitedEntry(t *testing.T) {
	const (
		noMapping = "the value must be one YAML mapping with one text for each field, like {token: TOKEN, tenant: acme, database: shop}"
		noToken   = "the field token is empty or has a space"
		noName    = " must not have slashes, control characters, or spaces at its ends"
	)
	acme, shop := Scope{Tenant: "acme"}, Scope{Tenant: "acme", Database: "shop"}
	cases := map[string]struct {
		value    string
		scope    Scope
		readOnly bool
		problem  string
	}{
		"Tenant":        {value: "{token: t, tenant: acme}", scope: acme},
		"Database":      {value: "token: t\ntenant: acme\ndatabase: shop\n", scope: shop},
		"JSON":          {value: `{"token": "t", "tenant": "acme", "readOnly": true}`, scope: acme, readOnly: true},
		"Writer":        {value: "{token: t, tenant: acme, readOnly: false}", scope: acme},
		"reader.prefix": {value: "{token: t, tenant: acme, readOnly: false}", scope: acme, readOnly: true},
		"NumberIsText":  {value: "{token: t, tenant: 007}", scope: Scope{Tenant: "007"}},
		"Empty":         {problem: noMapping},
		"OnlyToken":     {value: "t", problem: noMapping},
		"TwoDocuments":  {value: "{token: t, tenant: acme}\n---\n{database: shop}", problem: noMapping},
		"RepeatedField": {value: "{token: t, tenant: acme, tenant: other}", problem: noMapping},
		"ListOfNames":   {value: "{token: t, tenant: acme, database: [shop]}", problem: noMapping},
		"MistypedField": {
			value: "{token: t, tenant: acme, readonly: true}", problem: "the value has an unknown field: use only token, tenant, database and readOnly",
		},
		"NoToken":      {value: "{tenant: acme}", problem: noToken},
		"SpaceInToken": {value: "{token: a b, tenant: acme}", problem: noToken},
		"Variable":     {value: "token: ${TOKEN}\ntenant: acme", problem: ProblemVariable},
		"Wildcard": {
			value: "{token: t, tenant: acme, database: '*'}", problem: "the field database takes no wildcard: without a database, a token opens the whole tenant",
		},
		"NoTenant":       {value: "{token: t}", problem: "the field tenant is empty"},
		"EmptyDatabase":  {value: "{token: t, tenant: acme, database: ''}", problem: "the field database is empty"},
		"NullDatabase":   {value: "token: t\ntenant: acme\ndatabase:\n", problem: "the field database is empty"},
		"ReadOnlyYes":    {value: "{token: t, tenant: acme, readOnly: yes}", problem: "the field readOnly must be true or false"},
		"SlashInTenant":  {value: "{token: t, tenant: acme/shop}", problem: "the field tenant" + noName},
		"SpaceAtEnd":     {value: "{token: t, tenant: acme, database: 'shop '}", problem: "the field database" + noName},
		"DotsAsDatabase": {value: "{token: t, tenant: acme, database: ..}", problem: "the field database must not be . or .."},
		"NotUTF8":        {value: "{token: t, tenant: !!binary /w==}", problem: "the field tenant must be UTF-8"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := Clients(nil, data(map[string]string{name: tc.value}))[0]
			want := Client{Name: name, Token: "t", Scope: tc.scope, ReadOnly: tc.readOnly, InLimitedSecret: true}
			if tc.problem != "" {
				want, got = Client{Problem: tc.problem}, Client{Problem: got.Problem}
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestSecondEntryNeverWidensToken(t *testing.T) {
	const acme = "{token: t, tenant: acme}"
	cases := map[string]struct {
		whole, limited map[string]string
		want           []Client
	}{
		"Whole":            {whole: map[string]string{"a": " t\n"}, want: []Client{{Name: "a", Token: "t"}}},
		"Empty":            {whole: map[string]string{"a": "\n"}},
		"EntryInOther":     {whole: map[string]string{"a": "token: t\ntenant: acme"}},
		"ReaderLast":       {whole: map[string]string{"a": "t", "reader.a": "t"}, want: []Client{{Name: "reader.a", Token: "t", ReadOnly: true}}},
		"ReaderFirst":      {whole: map[string]string{"reader.a": "t", "z": "t"}, want: []Client{{Name: "reader.a", Token: "t", ReadOnly: true}}},
		"TwoLimited":       {limited: map[string]string{"a": acme, "b": "{token: t, tenant: other}"}},
		"WholeAndInvalid":  {whole: map[string]string{"a": "t"}, limited: map[string]string{"b": "{token: t, tenant: acme, db: shop}"}},
		"WholeAndTwoOther": {whole: map[string]string{"a": "t"}, limited: map[string]string{"b": acme, "c": acme}},
		"WholeAndLimited": {
			whole: map[string]string{"a": "t"}, limited: map[string]string{"b": acme},
			want: []Client{{Name: "b", Token: "t", Tenant: "acme", InLimitedSecret: true}},
		},
		"ReaderAndLimited": {
			whole: map[string]string{"reader.a": "t"}, limited: map[string]string{"b": acme},
			want: []Client{{Name: "b", Token: "t", Tenant: "acme", InLimitedSecret: true, ReadOnly: true}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var accepted []Client
			for _, client := range Clients(data(tc.whole), data(tc.limited)) {
				if client.Problem == "" {
					accepted = append(accepted, client)
				}
			}
			if diff := cmp.Diff(tc.want, accepted); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// FuzzLimitedEntry checks that no value opens the whole server, that no problem quotes the value, and that Value writes what was read.
func FuzzLimitedEntry(f *testing.F) {
	for _, value := range []string{
		"{token: s3cret, tenant: acme}", "token: s3cret\ntenant: a\ndatabase: b\nreadOnly: true", "s3cret: x", "*s3cret", "<<: {token: a, tenant: b}", "~",
	} {
		f.Add(value)
	}
	f.Fuzz(func(t *testing.T, value string) {
		client := Clients(nil, data(map[string]string{"app": value}))[0]
		if strings.Contains(client.Problem, "s3cret") {
			t.Errorf("the problem quotes the value: %s", client.Problem)
		}
		if client.Problem != "" {
			return
		}
		if client.Token == "" || CheckName(client.Tenant) != nil {
			t.Errorf("accepted without a token or a tenant: %+v", client)
		}
		if diff := cmp.Diff([]Client{client}, Clients(nil, map[string][]byte{"app": client.Value()})); diff != "" {
			t.Errorf("-read, +written and read again:\n%s", diff)
		}
	})
}
