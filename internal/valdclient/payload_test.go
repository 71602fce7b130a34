package valdclient

import (
	"encoding/hex"
	"errors"
	"net"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"
)

// answering returns the client of a server that answers each call with the same bytes.
func answering(t *testing.T, answer string) *Client {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		encoded, _ := hex.DecodeString(answer)
		message := &emptypb.Empty{}
		_ = stream.RecvMsg(message)
		message.ProtoReflect().SetUnknown(encoded)
		return stream.SendMsg(message)
	}))
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	client, err := New(listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// The first three answers are those of an agent of Vald v1.8.0. That of the property is shortened.
func TestDecode(t *testing.T) {
	ctx := t.Context()
	get := func(c *Client) (any, error) { return c.GetObject(ctx, "a") }
	list := func(c *Client) (any, error) {
		var all []Vector
		var failure error
		err := c.EachObject(ctx, func(vector Vector) { all = append(all, vector) }, func(cause UnreadableError) { failure = cause })
		if err = errors.Join(err, failure); err != nil {
			return []Vector(nil), err
		}
		return all, nil
	}
	layout := func(c *Client) (any, error) { return c.Layout(ctx) }
	for name, tc := range map[string]struct {
		answer string
		call   func(*Client) (any, error)
		// want is nil for an error.
		want any
	}{
		"Vector": {"0a0161120c0000803f000000400000404018f3e1e4b5e685defa18", get, Vector{"a", []float32{1, 2, 3}, 1798475766891622643}},
		"Search": {"12080a01621535f94a3e", func(c *Client) (any, error) { return c.Search(ctx, nil, 1) }, []Neighbor{{"b", 0.19821627}}},
		"Property": {
			"0a1d0a02766d1217080310201a0948616c66466c6f61742206436f73696e65",
			func(c *Client) (any, error) { return c.IndexProperty(ctx) }, map[string]Description{"vm": {Property: Property{3, "cosine", "float16"}}},
		},
		"Layout":       {"0a0a0a02766d12040802100110021803", layout, Layout{Answering: []string{"vm"}, Known: 3, Replicas: 2, Copies: 3}},
		"CutLayout":    {"0a020a05", layout, nil},
		"Copies":       {"1a01611a0162", func(c *Client) (any, error) { return c.Insert(ctx, Vector{}) }, 2},
		"Listed":       {"0a030a0161", list, []Vector{{ID: "a"}}},
		"IDIsNotUTF8":  {"0a030a01ff", list, []Vector{{ID: "\xff"}}},
		"ListedError":  {"12020805", list, nil},
		"Unanswered":   {"0a030a0161", func(c *Client) (any, error) { return c.GetObjects(ctx, []string{"a", "b"}) }, nil},
		"Cut":          {"0a0561", get, nil},
		"PartOfNumber": {"1203000080", get, nil},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := tc.call(answering(t, tc.answer))
			if err != nil {
				got = nil
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("error %v: -want, +got:\n%s", err, diff)
			}
		})
	}
}

func TestUnreadableVectorHasItsID(t *testing.T) {
	for text, id := range map[string]string{"failed to get object with uuid: a: b": "a: b", "another message": "", "": ""} {
		if diff := cmp.Diff(UnreadableError{ID: id, Message: text}, unreadableOf(text)); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}

func TestHasDistanceKnowsWrongNames(t *testing.T) {
	// An agent of Vald v1.8.0 reported these names.
	for configured, reported := range map[string]string{
		"cosine": "cosine", "angle": "hamming", "hamming": "angle", "poincare": "unknown", "lorentz": "unknown",
		"normalizedangle": "poincare", "normalizedcosine": "lorentz", "innerproduct": "normalizedangle",
	} {
		property := Property{DistanceType: reported}
		if diff := cmp.Diff([]bool{true, false}, []bool{property.HasDistance(configured), property.HasDistance("l2")}); diff != "" {
			t.Errorf("%s and l2: -want, +got:\n%s", configured, diff)
		}
		want := map[bool]string{false: configured, true: "lorentz or poincare"}[reported == "unknown"]
		if got := property.Distance(); got != want {
			t.Errorf("%s is reported as %s, and corrected to %s", configured, reported, got)
		}
	}
}
