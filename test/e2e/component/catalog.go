package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// The other components reach Postgres only through these methods of the sysdb. Each takes a number. All collections count as written.
const (
	compacted        = "/standin.SysDB/Compacted"
	compactionFailed = "/standin.SysDB/CompactionFailed"
	collected        = "/standin.SysDB/Collected"
)

// serveCatalog answers the methods above.
func serveCatalog(postgres string) grpc.ServerOption {
	statements := map[string]string{
		compacted:        "UPDATE collections SET compaction_failure_count = 0 WHERE compaction_failure_count < %d",
		compactionFailed: "UPDATE collections SET compaction_failure_count = compaction_failure_count + 1 WHERE compaction_failure_count < %d",
		collected:        "UPDATE collections SET num_versions = %[1]d WHERE num_versions > %[1]d",
	}
	return grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(stream)
		var number wrapperspb.Int64Value
		if err := stream.RecvMsg(&number); err != nil {
			return err
		}
		if err := execute(stream.Context(), postgres, fmt.Sprintf(statements[method], number.GetValue())); err != nil {
			return status.Error(codes.Internal, err.Error())
		}
		return stream.SendMsg(&emptypb.Empty{})
	})
}

func callSysdb(ctx context.Context, method string, number int64) error {
	connection, err := grpc.NewClient("passthrough:///sysdb:50051", grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer connection.Close()
	return connection.Invoke(ctx, method, wrapperspb.Int64(number), &emptypb.Empty{})
}

// compact fails while the storage is away. Like the real compactor, it ignores a collection for good once the failures reach a limit.
func compact(ctx context.Context) {
	limit, err := strconv.ParseInt(cmp.Or(os.Getenv("CHROMA_COMPACTION_SERVICE__COMPACTOR__MAX_FAILURE_COUNT"), "5"), 10, 32)
	if err != nil {
		log.Fatal(err)
	}
	for ; ctx.Err() == nil; time.Sleep(2 * time.Second) {
		method := compacted
		if !storageThere(ctx) {
			method = compactionFailed
		}
		if err := callSysdb(ctx, method, limit); err != nil {
			log.Println(err)
		}
	}
}

// collectGarbage keeps two versions. Like the real collector, it never runs again after a failure of Postgres, and its Pod stays ready.
func collectGarbage(ctx context.Context) {
	for ; ctx.Err() == nil; time.Sleep(2 * time.Second) {
		if err := callSysdb(ctx, collected, 2); status.Code(err) == codes.Internal {
			log.Println("Failed to get collections to gc:", err)
			return
		}
	}
}
