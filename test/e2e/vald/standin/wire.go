package standin

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"net"
	"path"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// An Answer returns the encoded messages for one request. An error follows them.
type Answer func(ctx context.Context, method string, request []byte) ([][]byte, error)

// Serve answers until the context ends.
func Serve(ctx context.Context, listener net.Listener, answer Answer) error {
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) (err error) {
		for err == nil {
			err = exchange(ctx, stream, answer)
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		return err
	}))
	context.AfterFunc(ctx, server.Stop)
	return server.Serve(listener)
}

// exchange answers one request. Empty carries the messages as unknown fields, so the package needs no generated code.
func exchange(ctx context.Context, stream grpc.ServerStream, answer Answer) error {
	method, _ := grpc.MethodFromServerStream(stream)
	request := &emptypb.Empty{}
	if err := stream.RecvMsg(request); err != nil {
		return err
	}
	answers, failure := answer(ctx, path.Base(method), request.ProtoReflect().GetUnknown())
	for _, encoded := range answers {
		response := &emptypb.Empty{}
		response.ProtoReflect().SetUnknown(encoded)
		if err := stream.SendMsg(response); err != nil {
			return err
		}
	}
	return failure
}

// one returns a single answer with these fields.
func one(fields ...[]byte) [][]byte { return [][]byte{slices.Concat(fields...)} }

func nested(number protowire.Number, fields ...[]byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), slices.Concat(fields...))
}

func text(number protowire.Number, value string) []byte { return nested(number, []byte(value)) }

func integer(number protowire.Number, value int64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.VarintType), uint64(value))
}

// ofAgent is an entry of the map in the answers of IndexDetail and IndexProperty.
func ofAgent(name string, fields ...[]byte) []byte {
	return nested(1, text(1, name), nested(2, fields...))
}

// Unreadable is the element of a stream that an agent sends instead of a vector.
func Unreadable(message string) []byte {
	return nested(2, integer(1, int64(codes.NotFound)), text(2, message))
}

func encodeCount(count valdclient.Count) []byte {
	return slices.Concat(integer(1, count.Stored), integer(2, count.Uncommitted))
}

func encodeVector(vector valdclient.Vector) []byte {
	packed, _ := binary.Append(nil, binary.LittleEndian, vector.Values) // Floats have a fixed size.
	return slices.Concat(text(1, vector.ID), nested(2, packed), integer(3, vector.Timestamp))
}

func encodeNeighbors(all []valdclient.Neighbor) (out []byte) {
	for _, neighbor := range all {
		distance := protowire.AppendFixed32(protowire.AppendTag(nil, 2, protowire.Fixed32Type), math.Float32bits(neighbor.Distance))
		out = append(out, nested(2, text(1, neighbor.ID), distance)...)
	}
	return out
}

// vectorOf reads the vector of an insert. The requests of GetObject and Remove have the id at the same place.
func vectorOf(method string, request []byte) valdclient.Vector {
	vector := field(request, 1)
	if method == "Exists" {
		return valdclient.Vector{ID: string(vector)}
	}
	timestamp, _ := protowire.ConsumeVarint(rawField(vector, 3))
	return valdclient.Vector{ID: string(field(vector, 1)), Values: floats(field(vector, 2)), Timestamp: int64(timestamp)}
}

// limitOf reads the number of results that a search asks for.
func limitOf(request []byte) int {
	limit, _ := protowire.ConsumeVarint(rawField(field(request, 2), 2))
	return int(limit)
}

func floats(packed []byte) []float32 {
	values := make([]float32, len(packed)/4)
	_, _ = binary.Decode(packed, binary.LittleEndian, values) // There are enough bytes.
	return values
}

// field returns a string or a message within a message.
func field(message []byte, wanted protowire.Number) []byte {
	value, _ := protowire.ConsumeBytes(rawField(message, wanted))
	return value
}

// rawField returns what follows the tag of a field.
func rawField(message []byte, wanted protowire.Number) []byte {
	for {
		number, _, length := protowire.ConsumeField(message)
		if length < 0 {
			return nil
		}
		if number == wanted {
			return message[protowire.SizeTag(number):length]
		}
		message = message[length:]
	}
}
