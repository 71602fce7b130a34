package backupport

import (
	"net/http"
	"net/url"

	"github.com/function-chroma/function-chroma/internal/receipt"
)

// A Question comes with the request for a copy. The answer can lack a receipt.
type Question struct {
	// Newest is the receipt of the last complete backup, and GivenUp that of a backup whose loss a user confirms.
	Newest, GivenUp receipt.Receipt
}

// Query of the request.
func (q Question) Query() url.Values {
	return url.Values{"newest": {q.Newest.String()}, "given-up": {q.GivenUp.String()}}
}

// QuestionIn a request.
func QuestionIn(request *http.Request) Question {
	return Question{
		Newest: receipt.Parse(request.FormValue("newest")), GivenUp: receipt.Parse(request.FormValue("given-up")),
	}
}

// Receipts of a volume before and after it has given a copy.
type Receipts struct{ Before, After receipt.Receipt }

// Write the receipts into an answer.
func (r Receipts) Write(to http.Header) {
	to.Set("Receipt-Before", r.Before.String())
	to.Set("Receipt-After", r.After.String())
}

// ReceiptsIn an answer.
func ReceiptsIn(from http.Header) Receipts {
	return Receipts{Before: receipt.Parse(from.Get("Receipt-Before")), After: receipt.Parse(from.Get("Receipt-After"))}
}
