package proxy

import "net/http"

// ProtectNames of all tenants in the answer of a handler. The refusal says what needs the token.
func ProtectNames(tokens *Tokens, what string, handler http.Handler) http.Handler {
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if !tokens.current().seesAllNames(request.Header) {
			response.Header().Set("WWW-Authenticate", "Bearer")
			http.Error(response, what+" needs a token for the whole server", http.StatusUnauthorized)
			return
		}
		handler.ServeHTTP(response, request)
	})
}

// HidesNames says whether a caller of the agent's port gets only totals. Names are secret only where limited tokens exist.
func (t *Tokens) HidesNames(header http.Header) bool {
	tokens, err := t.files.get()
	return err != nil || len(tokens.limited) > 0 && !tokens.seesAllNames(header)
}

func (t tokenSet) seesAllNames(header http.Header) bool {
	hash, sent := t.tokenIn(header)
	client, known := t.clients[hash]
	return sent && (known && !client.Limited() || t.derived[hash])
}
