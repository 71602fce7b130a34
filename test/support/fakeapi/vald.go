package fakeapi

import (
	"cmp"
	"context"
	"path"
	"slices"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"
)

// Vald stands in for the agents and the gateway of Vald v1.8.0. It keeps one inserted vector.
type Vald struct {
	// Indexes by Pod. Other agents have 768 floats with the distance L2.
	Indexes map[string]ValdIndex
	// Fault can fail a call. An insert takes effect all the same, as it does when only one of two agents refuses it.
	Fault func(ctx context.Context, pod, method string) error

	lock   sync.Mutex
	vector []byte
}

// A ValdIndex has the names that an agent reports.
type ValdIndex struct {
	Dimension                uint64
	DistanceType, ObjectType string
}

// HasVector says whether a vector was inserted and not removed.
func (v *Vald) HasVector() bool {
	v.lock.Lock()
	defer v.lock.Unlock()
	return v.vector != nil
}

func (v *Vald) server(pod string) *grpc.Server {
	return grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		full, _ := grpc.MethodFromServerStream(stream)
		method, message := path.Base(full), &emptypb.Empty{} // It carries any message as unknown fields.
		if err := stream.RecvMsg(message); err != nil {
			return err
		}
		if method == "Insert" {
			v.lock.Lock()
			v.vector, _ = protowire.ConsumeBytes(message.ProtoReflect().GetUnknown()[1:])
			v.lock.Unlock()
		}
		if v.Fault != nil {
			if err := v.Fault(stream.Context(), pod, method); err != nil {
				return err
			}
		}
		message.ProtoReflect().SetUnknown(v.answer(pod, method))
		return stream.SendMsg(message)
	}))
}

func (v *Vald) answer(pod, method string) []byte {
	v.lock.Lock()
	defer v.lock.Unlock()
	number := func(field protowire.Number, value uint64) []byte {
		return protowire.AppendVarint(protowire.AppendTag(nil, field, protowire.VarintType), value)
	}
	nested := func(field protowire.Number, parts ...[]byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(nil, field, protowire.BytesType), slices.Concat(parts...))
	}
	switch method {
	case "IndexInfo":
		return slices.Concat(number(1, 5000), number(2, 20))
	case "IndexProperty":
		const edges = 50
		index := cmp.Or(v.Indexes[pod], ValdIndex{768, "L2", "Float"})
		property := nested(2, number(1, index.Dimension), nested(3, []byte(index.ObjectType)), nested(4, []byte(index.DistanceType)),
			number(21, edges), number(22, edges))
		return nested(1, nested(1, []byte(pod)), property)
	case "GetObject":
		return v.vector
	case "Remove":
		v.vector = nil
	}
	return nil
}
