// Package valdclient calls an agent or a gateway of Vald. It encodes its few messages itself, so it needs no module of Vald.
package valdclient

import (
	"context"
	"fmt"
	"path"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
)

// Port is the default gRPC port of all servers of Vald.
const Port = 8081

// MaxDimension fills about the 4 MiB that a gRPC message can have by default.
const MaxDimension = 1_000_000

// A Client calls one server, without TLS. The context of a call limits its time.
type Client struct {
	connection *grpc.ClientConn
}

// New returns a client for host:port. It connects at the first call.
func New(address string, options ...grpc.DialOption) (*Client, error) {
	connection, err := grpc.NewClient("passthrough:///"+address, append(options,
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy(), grpc.WithDefaultCallOptions(grpc.ForceCodec(codec{})))...)
	if err != nil {
		return nil, fmt.Errorf("cannot create a client of Vald: %w", err)
	}
	return &Client{connection: connection}, nil
}

// Close ends the connection.
func (c *Client) Close() { _ = c.connection.Close() }

// IsNotFound says whether Vald has no such vector, or no result of a search.
func IsNotFound(err error) bool { return status.Code(err) == codes.NotFound }

// IsAlreadyExists says whether an insert met the same id, or an upsert the same vector.
func IsAlreadyExists(err error) bool { return status.Code(err) == codes.AlreadyExists }

// IsInvalid says whether Vald refuses a vector or an id.
func IsInvalid(err error) bool { return status.Code(err) == codes.InvalidArgument }

// IsUnavailable says whether the server or the connection to it has gone.
func IsUnavailable(err error) bool { return status.Code(err) == codes.Unavailable }

// IsTooLarge says whether a message exceeds the limit of gRPC.
func IsTooLarge(err error) bool { return status.Code(err) == codes.ResourceExhausted }

func call[T any](ctx context.Context, c *Client, method string, request message, decode func(message) (T, error)) (out T, err error) {
	var answer message
	if err = c.connection.Invoke(ctx, method, request, &answer); err == nil {
		out, err = decode(answer)
	}
	if err != nil {
		return out, fmt.Errorf("%s: %w", path.Base(method), err)
	}
	return out, nil
}

// Insert adds a vector. It returns the number of agents that took it, which can be below indexReplica.
func (c *Client) Insert(ctx context.Context, vector Vector) (copies int, err error) {
	return call(ctx, c, "/vald.v1.Insert/Insert", writeRequest(vector), decodeCopies)
}

// Upsert is Insert for an id that may exist.
func (c *Client) Upsert(ctx context.Context, vector Vector) (copies int, err error) {
	return call(ctx, c, "/vald.v1.Upsert/Upsert", writeRequest(vector), decodeCopies)
}

func writeRequest(vector Vector) message {
	return message{}.bytes(1, vector.encode()).bytes(2, message{}.integer(3, vector.Timestamp))
}

func idRequest(id string) message { return message{}.bytes(1, message{}.bytes(1, []byte(id))) }

// GetObject reads a vector, even if it is not yet indexed.
func (c *Client) GetObject(ctx context.Context, id string) (Vector, error) {
	return call(ctx, c, "/vald.v1.Object/GetObject", idRequest(id), decodeVector)
}

// Exists says whether an agent knows an id. It does not read the vector.
func (c *Client) Exists(ctx context.Context, id string) (bool, error) {
	_, err := call(ctx, c, "/vald.v1.Object/Exists", message{}.bytes(1, []byte(id)), message.fields)
	if IsNotFound(err) {
		return false, nil
	}
	return err == nil, err
}

// Remove deletes a vector.
func (c *Client) Remove(ctx context.Context, id string) error {
	_, err := call(ctx, c, "/vald.v1.Remove/Remove", idRequest(id).bytes(2, nil), message.fields)
	return err
}

// Search returns the nearest indexed vectors.
func (c *Client) Search(ctx context.Context, values []float32, limit int) ([]Neighbor, error) {
	const anyRadius, epsilon = -1, 0.1
	config := message{}.integer(2, int64(limit)).float(3, anyRadius).float(4, epsilon)
	return call(ctx, c, "/vald.v1.Search/Search", message{}.floats(1, values).bytes(2, config), decodeNeighbors)
}

// LinearSearch is an exact Search, which reads all indexed vectors.
func (c *Client) LinearSearch(ctx context.Context, values []float32, limit int) ([]Neighbor, error) {
	request := message{}.floats(1, values).bytes(2, message{}.integer(2, int64(limit)))
	return call(ctx, c, "/vald.v1.Search/LinearSearch", request, decodeNeighbors)
}

// IndexInfo counts the vectors of an agent. A gateway adds up all replicas.
func (c *Client) IndexInfo(ctx context.Context) (Count, error) {
	return call(ctx, c, "/vald.v1.Index/IndexInfo", nil, decodeCount)
}

// IndexDetail counts the vectors of each agent. A gateway leaves out the agents that fail.
func (c *Client) IndexDetail(ctx context.Context) (map[string]Count, error) {
	return call(ctx, c, "/vald.v1.Index/IndexDetail", nil, byAgent(decodeCount))
}

// Layout asks a gateway for its agents.
func (c *Client) Layout(ctx context.Context) (Layout, error) {
	return call(ctx, c, "/vald.v1.Index/IndexDetail", nil, decodeLayout)
}

// IndexProperty describes the loaded index of each agent.
func (c *Client) IndexProperty(ctx context.Context) (map[string]Property, error) {
	return call(ctx, c, "/vald.v1.Index/IndexProperty", nil, byAgent(decodeProperty))
}

// poolSize is the number of threads that build an index.
const poolSize = 16

// CreateAndSaveIndex lets an agent index its new vectors, and write the index to its volume. Vald hides most errors of both steps.
func (c *Client) CreateAndSaveIndex(ctx context.Context) error {
	_, err := call(ctx, c, "/core.v1.Agent/CreateAndSaveIndex", message{}.integer(1, poolSize), message.fields)
	return err
}

// CreateIndex lets an agent index its new vectors. It can return before that, if another call does the same.
func (c *Client) CreateIndex(ctx context.Context) error {
	_, err := call(ctx, c, "/core.v1.Agent/CreateIndex", message{}.integer(1, poolSize), message.fields)
	if status.Code(err) == codes.FailedPrecondition { // There is nothing to index.
		return nil
	}
	return err
}

// SaveIndex lets an agent write its index to the volume. The agent tries that only once after each indexing.
func (c *Client) SaveIndex(ctx context.Context) error {
	_, err := call(ctx, c, "/core.v1.Agent/SaveIndex", nil, message.fields)
	return err
}
