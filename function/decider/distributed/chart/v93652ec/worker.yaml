query_service:
  service_name: "query-service"
  otel_endpoint: "http://otel-collector.${namespace}.svc.cluster.local:4317"
  otel_filters:
    - crate_name: "worker"
      filter_level: "trace"
  my_port: 50051
  sysdb:
    grpc:
      host: "sysdb.${namespace}"
      port: 50051
      connect_timeout_ms: 5000
      request_timeout_ms: 5000
  mcmr_sysdb:
    host: "sysdb.${namespace}"
    port: 50051
    grpc:
      host: "rust-sysdb-service.${namespace}"
      port: 50051
      connect_timeout_ms: 60000
      request_timeout_ms: 60000
  storage:
    admission_controlled_s3:
      s3_config:
        bucket: "${bucket}"
        credentials: "AWS"
        connect_timeout_ms: 5000
        request_timeout_ms: 30000
        upload_part_size_bytes: 536870912
        download_part_size_bytes: 8388608
      rate_limiting_policy:
        count_based_policy:
          max_concurrent_requests: 30
          bandwidth_allocation: [0.7, 0.3]
  log:
    grpc:
      host: "rust-log-service.${namespace}"
      port: 50051
      connect_timeout_ms: 5000
      request_timeout_ms: 60000
      memberlist_provider:
        custom_resource:
          kube_namespace: "${namespace}"
          memberlist_name: "rust-log-service-memberlist"
          queue_size: 100
  dispatcher:
    num_worker_threads: 4
    dispatcher_queue_size: 1000
    worker_queue_size: 100
    task_queue_limit: 10000
    active_io_tasks: 10000
  blockfile_provider:
    arrow:
      block_manager_config:
        max_block_size_bytes: 8388608
        block_cache_config:
          disk:
            dir: "/cache/chroma/query-service/block-cache"
            name: "block_cache"
            capacity: 1000
            mem: 8000
            disk: 12884
            file_size: 256
            flushers: 4
            flush: false
            reclaimers: 2
            recover_concurrency: 16
            admission_rate_limit: 256
            shards: 64
            eviction: lru
        num_concurrent_block_flushes: 40
      sparse_index_manager_config:
        sparse_index_cache_config:
          lru:
            name: "sparse_index_cache"
            capacity: 1000
  hnsw_provider:
    hnsw_temporary_path: "~/tmp"
    hnsw_cache_config:
      memory:
        name: "hnsw_cache"
        capacity: 8589934592
    permitted_parallelism: 180
  spann_provider:
    adaptive_search_nprobe: false
    usearch_provider:
      cache_config:
        memory:
          name: "usearch_cache"
          capacity: 8192
  bloom_filter_manager:
    cache_config:
      lru:
        name: "bloom_filter_cache"
        capacity: 1000
    enabled_collection_ids: ["all"]
    storage_fetch_threshold: 100
  fetch_log_batch_size: 1000
  bounded_wal_limit: 250
  use_fragment_fetch: false
  fragment_fetcher_cache:
    memory:
      capacity: 100000000
  fragment_storage:
    admission_controlled_s3:
      s3_config:
        bucket: "${bucket}"
        credentials: "AWS"
        connect_timeout_ms: 5000
        request_timeout_ms: 30000
        upload_part_size_bytes: 536870912
        download_part_size_bytes: 8388608
      rate_limiting_policy:
        count_based_policy:
          max_concurrent_requests: 30
          bandwidth_allocation: [0.7, 0.3]
compaction_service:
  service_name: "compaction-service"
  otel_endpoint: "http://otel-collector.${namespace}.svc.cluster.local:4317"
  otel_filters:
    - crate_name: "worker"
      filter_level: "trace"
  my_member_id: "compaction-service-0"
  my_port: 50051
  assignment_policy:
    rendezvous_hashing:
      hasher: Murmur3
  memberlist_provider:
    custom_resource:
      kube_namespace: "${namespace}"
      memberlist_name: "compaction-service-memberlist"
      queue_size: 100
  sysdb:
    grpc:
      host: "sysdb.${namespace}"
      port: 50051
      connect_timeout_ms: 5000
      request_timeout_ms: 5000
  mcmr_sysdb:
    host: "rust-sysdb-service.${namespace}"
    port: 50051
    connect_timeout_ms: 60000
    request_timeout_ms: 60000
  storage:
    admission_controlled_s3:
      s3_config:
        bucket: "${bucket}"
        credentials: "AWS"
        connect_timeout_ms: 5000
        request_timeout_ms: 60000
        upload_part_size_bytes: 536870912
        download_part_size_bytes: 8388608
      rate_limiting_policy:
        count_based_policy:
          max_concurrent_requests: 30
          bandwidth_allocation: [0.7, 0.3]
  log:
    grpc:
      host: "rust-log-service.${namespace}"
      port: 50051
      connect_timeout_ms: 5000
      request_timeout_ms: 60000
      memberlist_provider:
        custom_resource:
          kube_namespace: "${namespace}"
          memberlist_name: "rust-log-service-memberlist"
          queue_size: 100
  dispatcher:
    num_worker_threads: 4
    dispatcher_queue_size: 1000
    worker_queue_size: 100
    task_queue_limit: 10000
    active_io_tasks: 10000
  compactor:
    compaction_manager_queue_size: 1000
    max_concurrent_jobs: 50
    compaction_interval_sec: 10
    min_compaction_size: 10
    max_compaction_size: 10000
    max_partition_size: 5000
    disabled_collections: []
    fetch_log_batch_size: 1000
  work_queue:
    host: "work-queue-service.${namespace}"
    port: 50051
    grpc:
      host: "work-queue-service.${namespace}"
      port: 50051
      connect_timeout_ms: 10000
      request_timeout_ms: 10000
  task_runner:
    enabled: true
  blockfile_provider:
    arrow:
      block_manager_config:
        max_block_size_bytes: 8388608
        block_cache_config:
          lru:
            name: "block_cache"
            capacity: 1000
        num_concurrent_block_flushes: 40
      sparse_index_manager_config:
        sparse_index_cache_config:
          lru:
            name: "sparse_index_cache"
            capacity: 1000
  bloom_filter_manager:
    cache_config:
      lru:
        name: "bloom_filter_cache"
        capacity: 1000
    enabled_collection_ids: ["all"]
    storage_fetch_threshold: 100
  hnsw_provider:
    hnsw_temporary_path: "~/tmp"
    hnsw_cache_config:
      memory:
        name: "hnsw_cache"
        capacity: 8192
    permitted_parallelism: 180
  spann_provider:
    pl_block_size: 5242880
    pl_garbage_collection:
      enabled: true
      policy:
        random_sample:
          sample_size: 0.1
    hnsw_garbage_collection:
      enabled: true
      policy: "full_rebuild"
    usearch_provider:
      cache_config:
        memory:
          name: "usearch_cache"
          capacity: 8192
work_queue_service:
  service_name: "work-queue-service"
  my_port: 50051
  otel_endpoint: "http://otel-collector.${namespace}.svc.cluster.local:4317"
  otel_filters:
    - crate_name: "worker"
      filter_level: "trace"
  sysdb:
    grpc:
      host: "sysdb.${namespace}"
      port: 50051
  storage:
    admission_controlled_s3:
      s3_config:
        bucket: "${bucket}"
        credentials: "AWS"
        connect_timeout_ms: 5000
        request_timeout_ms: 30000
        upload_part_size_bytes: 536870912
        download_part_size_bytes: 8388608
      rate_limiting_policy:
        count_based_policy:
          max_concurrent_requests: 30
          bandwidth_allocation: [0.7, 0.3]
  work_queue:
    storage_path: "workqueue_state.parquet"
    persistence:
      time_threshold_seconds: 2
      pending_threshold: 100
log_service:
  num_records_before_backpressure: 100000
  record_count_threshold: 10
  reinsert_threshold: 0
  suggested_compaction_threshold: 10
  opentelemetry:
    service_name: "rust-log-service"
    endpoint: "http://otel-collector.${namespace}.svc.cluster.local:4317"
    filters:
      - crate_name: "chroma_log"
        filter_level: "trace"
      - crate_name: "wal3"
        filter_level: "trace"
  storage:
    admission_controlled_s3:
      s3_config:
        bucket: "${bucket}"
        credentials: "AWS"
        connect_timeout_ms: 5000
        request_timeout_ms: 60000
        upload_part_size_bytes: 536870912
        download_part_size_bytes: 8388608
      rate_limiting_policy:
        count_based_policy:
          max_concurrent_requests: 500
          bandwidth_allocation: [1.0]
  cache:
    memory:
      capacity: 100000000
  writer:
    throttle_fragment:
      batch_interval_us: 100000
      batch_size_bytes: 8388608
      throughput: 3300
      headroom: 200
garbage_collector:
  service_name: "garbage-collector"
  otel_endpoint: "http://otel-collector.${namespace}.svc.cluster.local:4317"
  otel_filters:
    - crate_name: "garbage_collector"
      filter_level: "debug"
  relative_cutoff_time_seconds: 60
  max_collections_to_gc: 1000
  gc_interval_mins: 1
  disallow_collections: []
  default_mode: "deletev2"
  sysdb_config:
    host: "sysdb.${namespace}"
    port: 50051
    connect_timeout_ms: 60000
    request_timeout_ms: 60000
  dispatcher_config:
    num_worker_threads: 4
    dispatcher_queue_size: 10000
    worker_queue_size: 10000
  storage_config:
    s3:
      bucket: "${bucket}"
      credentials: "AWS"
      connect_timeout_ms: 60000
      request_timeout_ms: 60000
  assignment_policy:
    rendezvous_hashing:
      hasher: Murmur3
  memberlist_provider:
    custom_resource:
      kube_namespace: "${namespace}"
      memberlist_name: "garbage-collection-service-memberlist"
      queue_size: 100
  log:
    grpc:
      host: "rust-log-service.${namespace}"
      port: 50051
      connect_timeout_ms: 5000
      request_timeout_ms: 5000
      memberlist_provider:
        custom_resource:
          kube_namespace: "${namespace}"
          memberlist_name: "rust-log-service-memberlist"
          queue_size: 100
sysdb_service:
  service_name: "rust-sysdb-service"
  otel_endpoint: "http://otel-collector.${namespace}.svc.cluster.local:4317"
  otel_filters:
    - crate_name: "rust_sysdb"
      filter_level: "trace"
  port: 50051
  regions_and_topologies:
    preferred: tilt-config-1
    regions:
    - name: tilt-config-1
      provider: tilt
      region: config-1
      config:
        storage:
          admission_controlled_s3:
            s3_config:
              bucket: "${bucket}"
              credentials: "AWS"
              connect_timeout_ms: 5000
              request_timeout_ms: 60000
              upload_part_size_bytes: 536870912
              download_part_size_bytes: 8388608
            rate_limiting_policy:
              count_based_policy:
                max_concurrent_requests: 1000
                bandwidth_allocation: [1.0]
    topologies: []
fn_consumer_service:
  fn_consumer:
    work_queue:
      host: "work-queue-service.${namespace}"
      port: 50051
  service_name: "fn-consumer"
  otel_endpoint: "http://otel-collector.${namespace}.svc.cluster.local:4317"
  otel_filters:
    - crate_name: "worker"
      filter_level: "trace"
  my_member_id: "fn-consumer-0"
  poll_interval_sec: 3
  max_concurrent_workers: 10
  get_work_batch_size: 10
  job_expiry_seconds: 120
  sysdb:
    grpc:
      host: "sysdb.${namespace}"
      port: 50051
      connect_timeout_ms: 60000
      request_timeout_ms: 60000
  mcmr_sysdb:
    grpc:
      host: "rust-sysdb-service.${namespace}"
      port: 50051
      connect_timeout_ms: 60000
      request_timeout_ms: 60000
  work_queue:
    grpc:
      host: "work-queue-service.${namespace}"
      port: 50051
      connect_timeout_ms: 10000
      request_timeout_ms: 10000
  storage:
    admission_controlled_s3:
      s3_config:
        bucket: "${bucket}"
        credentials: "AWS"
        connect_timeout_ms: 5000
        request_timeout_ms: 30000
        upload_part_size_bytes: 536870912
        download_part_size_bytes: 8388608
      rate_limiting_policy:
        count_based_policy:
          max_concurrent_requests: 30
          bandwidth_allocation: [0.7, 0.3]
  log:
    grpc:
      host: "rust-log-service.${namespace}"
      port: 50051
      connect_timeout_ms: 60000
      request_timeout_ms: 60000
      memberlist_provider:
        custom_resource:
          kube_namespace: "${namespace}"
          memberlist_name: "rust-log-service-memberlist"
          queue_size: 100
  memberlist_provider:
    custom_resource:
      kube_namespace: "${namespace}"
      memberlist_name: "query-service-memberlist"
      queue_size: 100
  task_runner:
    enabled: true
  blockfile_provider:
    arrow:
      block_manager_config:
        max_block_size_bytes: 8388608
        block_cache_config:
          lru:
            name: "block_cache"
            capacity: 1000
        num_concurrent_block_flushes: 40
      sparse_index_manager_config:
        sparse_index_cache_config:
          lru:
            name: "sparse_index_cache"
            capacity: 1000
  bloom_filter_manager:
    cache_config:
      lru:
        name: "bloom_filter_cache"
        capacity: 1000
    enabled_collection_ids: ["all"]
    storage_fetch_threshold: 100
  hnsw_provider:
    hnsw_temporary_path: "~/tmp"
    hnsw_cache_config:
      memory:
        name: "hnsw_cache"
        capacity: 8192
    permitted_parallelism: 180
  spann_provider:
    pl_block_size: 5242880
    pl_garbage_collection:
      enabled: true
      policy:
        random_sample:
          sample_size: 0.1
    hnsw_garbage_collection:
      enabled: true
      policy: "full_rebuild"
    usearch_provider:
      cache_config:
        memory:
          name: "usearch_cache"
          capacity: 8192
