package proxy

import (
	"context"
	"net"
	"net/http"
	"net/url"

	"github.com/function-chroma/function-chroma/agent/fault"
	"github.com/function-chroma/function-chroma/agent/proxy/commit"
	"github.com/function-chroma/function-chroma/agent/proxy/harm"
	"github.com/function-chroma/function-chroma/agent/proxy/overlap"
	"github.com/function-chroma/function-chroma/agent/proxy/room"
	"github.com/function-chroma/function-chroma/agent/proxy/search"
	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/internal/token"
)

// A Node is a single-node server, with what the agent can read of its volume.
type Node struct {
	// Tokens is nil if the server is open to everyone. Limited tokens need Owners.
	Tokens *Tokens
	Owners FindOwners
	// HasDimension reads whether a collection has had its first write. It can be nil.
	HasDimension func(ctx context.Context, id string) bool
	// SpaceAtRisk reads the distance that Chroma would forget if the settings of a collection changed. It can be nil.
	SpaceAtRisk func(ctx context.Context, id string) string
	// Commits confirms the writes. It is from NewCommits, or nil for a server whose volume is elsewhere.
	Commits *commit.Transport
	// Room is made for the writes that the brake refuses. It can be nil.
	Room room.Maker
	// RefusalOfDrop returns the message for a deletion that the volume has no room for. It can be nil.
	RefusalOfDrop func(context.Context, brake.Drop) string
	// Searcher serves the filters. It is nil for a server whose volume is elsewhere.
	Searcher *search.Searcher
}

// NewCommits returns the transport for all requests to a single node, also for those of the agent itself.
func NewCommits(folder string, monitor *fault.Monitor) *commit.Transport {
	return commit.NewTransport(NoticingEnds(NewTransport(&net.Dialer{})), commitUseOf, folder, monitor)
}

// New returns a proxy for a single node. It tells the observers about each request.
func New(server *url.URL, node Node, observers ...func(Request)) http.Handler {
	transport, refusal := NoticingEnds(NewTransport(&net.Dialer{})), func() error { return nil }
	if node.Commits != nil {
		transport, refusal = node.Commits, node.Commits.Refusal
	}
	volume := overlap.Volume{HasDimension: (&dimensions{read: node.HasDimension}).has}
	if node.Searcher != nil { // It sees only requests that a token permits, and returns only records of their collection.
		searching := node.Searcher.Before(transport, searchUseOf)
		transport, volume.Watch = searching, searching.Watch
	}
	transport = overlap.NewTransport(transport, overlapUseOf, volume)
	if node.Room != nil { // A write that waits for room holds no turn, so it keeps no other request waiting.
		transport = room.NewTransport(transport, adds, node.Room)
	}
	return newProxy(server, backend{
		kind: harm.SingleNode, transport: harm.SpaceGuard{Next: transport, SpaceAtRisk: node.spaceAtRiskIn},
		refusal: refusal, refusalOfDrop: node.RefusalOfDrop,
		find: func(token.Scope) FindOwners { return node.Owners },
	}, node.Tokens, observers)
}

func (n Node) spaceAtRiskIn(request *http.Request) string {
	called := callIn(request)
	if called.name != "update_collection" || n.SpaceAtRisk == nil {
		return ""
	}
	id, _ := called.collectionID() // No collection has the ID that an invalid one gives.
	return n.SpaceAtRisk(request.Context(), id)
}

func commitUseOf(request *http.Request) commit.Use {
	called := callIn(request)
	isSafe := request.Method == http.MethodGet || request.Method == http.MethodHead || request.Method == http.MethodOptions
	return commit.Use{Writes: called.effect != Reads && !isSafe, Collection: called.records}
}

func overlapUseOf(request *http.Request) overlap.Use {
	switch called := callIn(request); {
	case called.records == "":
		return overlap.Use{}
	case called.effect == Reads:
		return overlap.Use{Kind: overlap.Read, Collection: called.records}
	default:
		return overlap.Use{Kind: overlap.Write, Collection: called.records}
	}
}

// adds says whether a request can add data.
func adds(request *http.Request) bool {
	called := callIn(request)
	return called.effect == Writes && called.name != "collection_delete"
}

func searchUseOf(request *http.Request) search.Use {
	called := callIn(request)
	use := search.Use{Collection: called.records}
	switch called.name {
	case "collection_query":
		use.Kind = search.Query
	case "collection_get":
		use.Kind = search.Get
	case "collection_delete":
		use.Kind = search.Delete
	case "collection_conditional_get", "collection_conditional_commit":
		use.Kind = search.CorrectionsOnly
	}
	return use
}
