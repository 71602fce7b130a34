package main

import (
	"context"
	"encoding/binary"
	"net"
	"path"
	"slices"
	"strconv"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// serve answers each call with encoded messages. Empty carries them as unknown fields, so the program needs no generated code.
func serve(ctx context.Context, answer func(ctx context.Context, method string, request []byte) ([][]byte, error)) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", ":"+strconv.Itoa(valdclient.Port))
	if err != nil {
		return err
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(stream)
		request := &emptypb.Empty{}
		if err := stream.RecvMsg(request); err != nil {
			return err
		}
		answers, err := answer(ctx, path.Base(method), request.ProtoReflect().GetUnknown())
		for i := 0; err == nil && i < len(answers); i++ {
			response := &emptypb.Empty{}
			response.ProtoReflect().SetUnknown(answers[i])
			err = stream.SendMsg(response)
		}
		return err
	}))
	context.AfterFunc(ctx, server.Stop)
	return server.Serve(listener)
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
func ofAgent(name string, value []byte) []byte { return nested(1, text(1, name), nested(2, value)) }

func encodeProperty(p valdclient.Property) []byte {
	return slices.Concat(integer(1, p.Dimension), text(3, p.ObjectType), text(4, p.DistanceType))
}

func encodeVector(id string, values []float32) []byte {
	packed, _ := binary.Append(nil, binary.LittleEndian, values) // Floats have a fixed size.
	return slices.Concat(text(1, id), nested(2, packed))
}

// vectorOf reads the vector of an insert. The requests of GetObject and Remove have the id at the same place.
func vectorOf(request []byte) valdclient.Vector {
	vector := field(request, 1)
	packed := field(vector, 2)
	values := make([]float32, len(packed)/4)
	_, _ = binary.Decode(packed, binary.LittleEndian, values) // There are enough bytes.
	return valdclient.Vector{ID: string(field(vector, 1)), Values: values}
}

// field returns a string or a message within a message.
func field(message []byte, wanted protowire.Number) []byte {
	for {
		number, _, length := protowire.ConsumeField(message)
		if length < 0 {
			return nil
		}
		if number == wanted {
			value, _ := protowire.ConsumeBytes(message[protowire.SizeTag(number):])
			return value
		}
		message = message[length:]
	}
}
