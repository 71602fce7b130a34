// Package v93652ec is Chroma at commit 93652ec with its chart 0.1.92.
package v93652ec

import (
	_ "embed" // The objects and config files are compiled in.
	"sync"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/distributed/profile"
)

// objects of the chart.
//
//go:embed objects.yaml
var objects string

// Chroma's rust/frontend/sample_configs/distributed.yaml and rust/worker/chroma_config.yaml at this commit, keys and
// values only, with three kinds of changes:
//
//   - What a Chroma decides is a placeholder.
//   - Credentials are AWS, so that the services take them from their environment.
//   - host and port are repeated in compaction_service.work_queue, fn_consumer_service.fn_consumer.work_queue and
//     query_service.mcmr_sysdb, where the services read them. Upstream they are one level deeper, below grpc, and the
//     services use their defaults in a namespace called chroma.
//
// The files have no comments: each byte is in the ConfigMaps and in the hashes of the Pods. NOTICE names the licence.
var (
	//go:embed frontend.yaml
	frontend string
	//go:embed worker.yaml
	worker string
)

// Version with its objects, images and config files. Do not change what is returned.
//
//nolint:gochecknoglobals // It is a constant that Go cannot write as one.
var Version = sync.OnceValue(func() chart.Version {
	return chart.Version{
		Commit: "93652ec",
		Chart:  "0.1.92",
		Components: []chart.Component{
			{Name: chart.Frontend, Workload: chart.FrontendWorkload, Tier: chart.TierFrontend, Config: frontend, Scales: true},
			{Name: chart.SysDB, Workload: "sysdb", Tier: chart.TierSysDB},
			{
				Name: chart.LogService, Workload: "rust-log-service", Tier: chart.TierLog, Config: worker, Section: profile.Log, Scales: true,
				MemberList: "rust-log-service-memberlist",
			},
			{
				Name: chart.QueryService, Workload: "query-service", Tier: chart.TierWorkers, Config: worker, Section: profile.Query, Scales: true,
				MemberList: "query-service-memberlist",
			},
			{
				Name: chart.CompactionService, Workload: "compaction-service", Tier: chart.TierWorkers, Config: worker, Section: profile.Compaction, Scales: true,
				MemberList: "compaction-service-memberlist",
			},
			{
				Name: chart.GarbageCollector, Workload: "garbage-collector", Tier: chart.TierWorkers, Config: worker, Section: profile.GarbageCollector,
				MemberList: "garbage-collection-service-memberlist",
			},
			{Name: chart.WorkQueue, Workload: "work-queue-service", Tier: chart.TierLog, Config: worker, Section: profile.WorkQueue},
			{Name: chart.FnConsumer, Workload: "fn-consumer", Tier: chart.TierWorkers, Config: worker, Section: profile.FnConsumer},
		},
		Migration: chart.Migration{Latest: "20260810120000"},
	}.With(objects)
})
