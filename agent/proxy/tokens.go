package proxy

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/token"
)

// authorization is the other header in which Chroma's clients send a token.
const authorization = "Authorization"

// Tokens in mounted Secrets.
type Tokens struct {
	files *reloaded[tokenSet]
	// revoked has the hashes of tokens that are refused although a Secret may have them.
	revoked *sync.Map
}

// NewTokens reads the folders with the user's tokens for the whole server, with the limited ones, and with the issued ones, when they change.
// It logs each entry that it does not accept. Without any folder it returns nil: the server needs no token.
func NewTokens(wholeFolder, limitedFolder, issuedFolder string, log func(error)) *Tokens {
	if wholeFolder+limitedFolder+issuedFolder == "" {
		return nil
	}
	whole, limited, issued := mountedSecret{folder: wholeFolder}, mountedSecret{folder: limitedFolder}, mountedSecret{folder: issuedFolder}
	last, revoked := tokenSet{}, &sync.Map{}
	return &Tokens{revoked: revoked, files: newReloaded(func() (tokenSet, error) {
		// A token that is in both Secrets is limited. So if one cannot be read, the other does not change either.
		nextLimited, limitedChanged, err := limited.updated()
		if err != nil {
			return tokenSet{}, err
		}
		nextIssued, issuedChanged, err := issued.updated()
		if err != nil {
			return last, err
		}
		nextWhole, wholeChanged, err := whole.updated()
		if err != nil || !wholeChanged && !limitedChanged && !issuedChanged {
			return last, err
		}
		whole, limited, issued = nextWhole, nextLimited, nextIssued
		next := newTokenSet(token.Clients(whole.data, limited.data, token.IssuedClients(issued.data)...))
		for _, problem := range next.problems {
			if !slices.Contains(last.problems, problem) {
				log(fmt.Errorf("cannot accept %s", problem))
			}
		}
		next.delayed, next.revoked = next.delaysAfter(last, time.Now()), revoked
		last = next
		return next, nil
	})}
}

// current tokens. If they were never readable, every client is refused.
func (t *Tokens) current() tokenSet {
	tokens, _ := t.files.get()
	return tokens
}

// OpensAllNames says whether a request has a token for the whole server, or one that is derived from such a token.
func (t *Tokens) OpensAllNames(header http.Header) bool {
	tokens := t.current()
	hash, sent := tokens.tokenIn(header)
	client, known := tokens.clients[hash]
	return sent && (known && !client.Limited() || tokens.derived[hash])
}

// whyRefused explains to a client why its request has no valid token. It tells no more about a token than the status does.
func (t *Tokens) whyRefused(header http.Header) string {
	const needsToken = "This Chroma needs a valid token"
	values := credentialsIn(header)
	if _, err := t.files.get(); err != nil {
		return needsToken + ", but cannot read the Secret with its tokens. Run kubectl chroma status."
	}
	switch {
	case strings.Join(values, "") == "":
		return needsToken + ": send one header, Authorization: Bearer <token> or X-Chroma-Token: <token>."
	case len(values) > 1:
		return needsToken + ". The request has several headers with credentials, but no valid token in them, or two different ones. Send one valid token."
	}
	return needsToken + ", and the token of the request is unknown or revoked. A new token can take some minutes to work."
}

type hash = [sha256.Size]byte

// A tokenSet has the clients by the hash of their token, so that the time of a lookup says nothing about a token.
type tokenSet struct {
	clients map[hash]token.Client
	// derived has the history.Token of each token for the whole server.
	derived map[hash]bool
	// limited has each token in the Secret of limited tokens, also of an entry that is not accepted.
	limited map[hash]bool
	// declared are the tenants and the databases of the limited tokens that can write.
	declared map[token.Scope]bool
	// delayed tokens were limited, and open the whole server only from a later time.
	delayed map[hash]time.Time
	// revoked is shared by all sets of one process.
	revoked  *sync.Map
	problems []string
}

// untilBothUpdated is how long the kubelet can take between its updates of two Secrets.
const untilBothUpdated = 3 * time.Minute

// delaysAfter an earlier set. If a user removes a token from both Secrets, the limited entry can disappear first.
func (t tokenSet) delaysAfter(earlier tokenSet, now time.Time) map[hash]time.Time {
	delayed := map[hash]time.Time{}
	for hash, client := range t.clients {
		until := earlier.delayed[hash]
		if earlier.limited[hash] {
			until = now.Add(untilBothUpdated)
		}
		if !client.Limited() && until.After(now) {
			delayed[hash], delayed[hashOf(history.Token(client.Token))] = until, until
		}
	}
	return delayed
}

func newTokenSet(clients []token.Client) tokenSet {
	set := tokenSet{
		clients: make(map[hash]token.Client, len(clients)), derived: map[hash]bool{}, limited: map[hash]bool{},
		declared: map[token.Scope]bool{}, revoked: &sync.Map{},
	}
	for _, client := range clients {
		if client.InLimitedSecret {
			set.limited[hashOf(client.Token)] = true
		}
		if client.Problem != "" {
			set.problems = append(set.problems, fmt.Sprintf("the token of %s: %s", client.Name, client.Problem))
			continue
		}
		set.clients[hashOf(client.Token)] = client
		if !client.Limited() {
			set.derived[hashOf(history.Token(client.Token))] = true
		} else if !client.ReadOnly {
			set.declared[token.Scope{Tenant: client.Tenant}], set.declared[client.Home()] = true, true
		}
	}
	return set
}

// client that sent a request.
func (t tokenSet) client(header http.Header) (token.Client, bool) {
	hash, sent := t.tokenIn(header)
	client, known := t.clients[hash]
	return client, sent && known
}

// mostCredentials in a request. More would let a client try many tokens at once.
const mostCredentials = 2

// tokenIn a request. A second header can repeat the token, or have credentials for something else, like an ingress. A request with two
// different tokens of this server, or with a delayed or revoked one, has none.
func (t tokenSet) tokenIn(header http.Header) (hash, bool) {
	values := credentialsIn(header)
	if len(values) > mostCredentials {
		return hash{}, false
	}
	var found []hash
	for _, text := range values {
		if scheme, rest, _ := strings.Cut(text, " "); strings.EqualFold(scheme, "Bearer") {
			text = rest
		}
		if sent := hashOf(text); t.has(sent) && !slices.Contains(found, sent) {
			found = append(found, sent)
		}
	}
	if len(found) != 1 {
		return hash{}, false
	}
	_, isRevoked := t.revoked.Load(found[0])
	return found[0], !isRevoked && time.Now().After(t.delayed[found[0]])
}

func credentialsIn(header http.Header) []string {
	return slices.Concat(header.Values(authorization), header.Values(v1alpha1.TokenHeader))
}

func (t tokenSet) has(sent hash) bool {
	_, isClient := t.clients[sent]
	return isClient || t.derived[sent] || t.limited[sent]
}

func hashOf(token string) hash { return sha256.Sum256([]byte(token)) }
