package proxy

import (
	"encoding/json"
	"net/http"
	"time"
)

// retryAfter is about the time of a restart, in seconds.
const retryAfter = "5"

// Refuse a request with an error that Chroma's client libraries show.
func Refuse(response http.ResponseWriter, status int, message string) {
	// The server still reads the rest of a small request. A slow client must not hold the connection.
	_ = http.NewResponseController(response).SetReadDeadline(time.Now().Add(slowest))
	response.Header().Set("Content-Type", "application/json")
	if status == http.StatusServiceUnavailable {
		response.Header().Set("Retry-After", retryAfter)
	}
	response.WriteHeader(status)
	_, _ = response.Write(errorBody(status, message)) // The client has left.
}

// errorBody in the form of Chroma's own errors. The Python client raises the exception with the name in error.
func errorBody(status int, message string) []byte {
	kind := "InternalError"
	switch status {
	case http.StatusBadRequest, statusLeft:
		kind = "InvalidArgumentError"
	case http.StatusUnauthorized, http.StatusForbidden:
		kind = "AuthorizationError"
	case http.StatusNotFound:
		kind = "NotFoundError"
	case http.StatusGone:
		kind = "ChromaError"
	case http.StatusRequestEntityTooLarge:
		kind = "BatchSizeExceededError"
	case http.StatusTooManyRequests:
		kind = "RateLimitError"
	}
	body, _ := json.Marshal(map[string]string{"error": kind, "message": message}) //nolint:errchkjson // Strings always encode.
	return body
}
