// Package valdclient calls an agent or a gateway of Vald.
package valdclient

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"

	vtcodec "github.com/planetscale/vtprotobuf/codec/grpc"
	"github.com/vdaas/vald-client-go/v1/agent/core"
	"github.com/vdaas/vald-client-go/v1/payload"
	"github.com/vdaas/vald-client-go/v1/vald"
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
	api        vald.Client
	agent      core.AgentClient
}

// New returns a client for host:port. It connects at the first call.
func New(address string, options ...grpc.DialOption) (*Client, error) {
	connection, err := grpc.NewClient("passthrough:///"+address, append(options,
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy(), grpc.WithUnaryInterceptor(nameMethod),
		// Vald stores IDs that are not UTF-8. With the default codec, one of them would end a whole listing.
		grpc.WithDefaultCallOptions(grpc.ForceCodec(vtcodec.Codec{})))...)
	if err != nil {
		return nil, fmt.Errorf("cannot create a client of Vald: %w", err)
	}
	return &Client{
		connection: connection, api: vald.NewValdClient(connection), agent: core.NewAgentClient(connection),
	}, nil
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

// nameMethod adds the name of the method to each error.
func nameMethod(ctx context.Context, method string, request, answer any,
	connection *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption,
) error {
	if err := invoke(ctx, method, request, answer, connection, options...); err != nil {
		return fmt.Errorf("%s: %w", path.Base(method), err)
	}
	return nil
}

// Insert adds a vector. It returns the number of agents that took it, which can be below indexReplica.
func (c *Client) Insert(ctx context.Context, vector Vector) (copies int, err error) {
	location, err := c.api.Insert(ctx, &payload.Insert_Request{
		Vector: &payload.Object_Vector{Id: vector.ID, Vector: vector.Values, Timestamp: vector.Timestamp},
		Config: &payload.Insert_Config{Timestamp: vector.Timestamp},
	})
	return len(location.GetIps()), err
}

// Upsert is Insert for an id that may exist.
func (c *Client) Upsert(ctx context.Context, vector Vector) (copies int, err error) {
	location, err := c.api.Upsert(ctx, &payload.Upsert_Request{
		Vector: &payload.Object_Vector{Id: vector.ID, Vector: vector.Values, Timestamp: vector.Timestamp},
		Config: &payload.Upsert_Config{Timestamp: vector.Timestamp},
	})
	return len(location.GetIps()), err
}

// GetObject reads a vector, even if it is not yet indexed.
func (c *Client) GetObject(ctx context.Context, id string) (Vector, error) {
	found, err := c.api.GetObject(ctx, &payload.Object_VectorRequest{Id: &payload.Object_ID{Id: id}})
	return vectorOf(found), err
}

// Exists says whether an agent knows an id. It does not read the vector.
func (c *Client) Exists(ctx context.Context, id string) (bool, error) {
	_, err := c.api.Exists(ctx, &payload.Object_ID{Id: id})
	if IsNotFound(err) {
		return false, nil
	}
	return err == nil, err
}

// Remove deletes a vector.
func (c *Client) Remove(ctx context.Context, id string) error {
	_, err := c.api.Remove(ctx, &payload.Remove_Request{Id: &payload.Object_ID{Id: id}, Config: &payload.Remove_Config{}})
	return err
}

// Search returns the nearest indexed vectors.
func (c *Client) Search(ctx context.Context, values []float32, limit int) ([]Neighbor, error) {
	const anyRadius, epsilon = -1, 0.1
	//nolint:gosec // The limit is small.
	config := &payload.Search_Config{Num: uint32(limit), Radius: anyRadius, Epsilon: epsilon}
	found, err := c.api.Search(ctx, &payload.Search_Request{Vector: values, Config: config})
	return neighborsOf(found), err
}

// LinearSearch is an exact Search, which reads all indexed vectors.
func (c *Client) LinearSearch(ctx context.Context, values []float32, limit int) ([]Neighbor, error) {
	config := &payload.Search_Config{Num: uint32(limit)} //nolint:gosec // It is small.
	found, err := c.api.LinearSearch(ctx, &payload.Search_Request{Vector: values, Config: config})
	return neighborsOf(found), err
}

// IndexInfo counts the vectors of an agent. A gateway adds up all replicas.
func (c *Client) IndexInfo(ctx context.Context) (Count, error) {
	count, err := c.api.IndexInfo(ctx, &payload.Empty{})
	return Count{
		Stored: int64(count.GetStored()), Uncommitted: int64(count.GetUncommitted()),
		Indexing: count.GetIndexing(), Saving: count.GetSaving(),
	}, err
}

// Layout asks a gateway for its agents.
func (c *Client) Layout(ctx context.Context) (Layout, error) {
	detail, err := c.api.IndexDetail(ctx, &payload.Empty{})
	layout := Layout{
		Answering: slices.Sorted(maps.Keys(detail.GetCounts())),
		Replicas:  int64(detail.GetReplica()), Known: int64(detail.GetLiveAgents()),
	}
	for _, count := range detail.GetCounts() {
		layout.Copies += int64(count.GetStored()) + int64(count.GetUncommitted())
	}
	return layout, err
}

// IndexProperty describes the loaded index of each agent.
func (c *Client) IndexProperty(ctx context.Context) (map[string]Description, error) {
	found, err := c.api.IndexProperty(ctx, &payload.Empty{})
	properties := map[string]Description{}
	for agent, property := range found.GetDetails() {
		properties[agent] = Description{
			Property: propertyOf(property), CreationEdges: int64(property.GetEdgeSizeForCreation()), SearchEdges: int64(property.GetEdgeSizeForSearch()),
		}
	}
	return properties, err
}

// poolSize is the number of threads that build an index.
const poolSize = 16

// CreateAndSaveIndex lets an agent index its new vectors, and write the index to its volume. Vald hides most errors of both steps.
func (c *Client) CreateAndSaveIndex(ctx context.Context) error {
	_, err := c.agent.CreateAndSaveIndex(ctx, &payload.Control_CreateIndexRequest{PoolSize: poolSize})
	return err
}

// CreateIndex lets an agent index its new vectors. It can return before that, if another call does the same.
func (c *Client) CreateIndex(ctx context.Context) error {
	_, err := c.agent.CreateIndex(ctx, &payload.Control_CreateIndexRequest{PoolSize: poolSize})
	if status.Code(err) == codes.FailedPrecondition { // There is nothing to index.
		return nil
	}
	return err
}

// SaveIndex lets an agent write its index to the volume. The agent tries that only once after each indexing.
func (c *Client) SaveIndex(ctx context.Context) error {
	_, err := c.agent.SaveIndex(ctx, &payload.Empty{})
	return err
}
