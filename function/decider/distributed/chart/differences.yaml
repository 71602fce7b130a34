# TestRecorded compares our objects with the recorded output of Chroma's chart. It accepts only these differences.
#
# objects: their kind and name, where * stands for any text. fields: their path, where a number is the place in a list.

- reason: The migration runs where the sysdb runs. Without these fields it does not start on tainted nodes.
  objects: Job/*
  fields: [spec/template/spec/nodeSelector, spec/template/spec/tolerations]

- reason: The function never creates a bucket, because the credentials may not allow it.
  objects: Deployment/sysdb
  fields: [spec/template/spec/containers/0/flags/--create-bucket-if-not-exists]

- reason: The sysdb must use the same URL for the bucket as the other components. They put the bucket into the path only for an IP address.
  objects: Deployment/sysdb
  fields: [spec/template/spec/containers/0/flags/--s3-force-path-style]

- reason: The environment variables with the credentials of Postgres have another name, and the shell reads them in quotes.
  objects: Deployment/sysdb
  fields:
    - spec/template/spec/containers/0/env/PG_USERNAME
    - spec/template/spec/containers/0/env/PG_PASSWORD
    - spec/template/spec/containers/0/env/POSTGRES_USERNAME
    - spec/template/spec/containers/0/env/POSTGRES_PASSWORD
    - spec/template/spec/containers/0/flags/--username
    - spec/template/spec/containers/0/flags/--password
- reason: The same in the migration, whose URL contains the names.
  objects: Job/*
  fields:
    - spec/template/spec/containers/0/env/PG_USERNAME
    - spec/template/spec/containers/0/env/PG_PASSWORD
    - spec/template/spec/containers/0/env/POSTGRES_USERNAME
    - spec/template/spec/containers/0/env/POSTGRES_PASSWORD
    - spec/template/spec/containers/0/args/3

- reason: The clients for S3 read the endpoint from either variable.
  objects: "*/*"
  fields: [spec/template/spec/containers/0/env/AWS_ENDPOINT_URL, spec/template/spec/containers/0/env/AWS_ENDPOINT_URL_S3]

- reason: 'The values.dev.yaml of the chart has the text value: "1" instead of 1. Any text but 0 turns the backtraces on.'
  objects: Deployment/rust-frontend-service
  fields: [spec/template/spec/containers/0/env/RUST_BACKTRACE]
- reason: The chart has no backtraces for the garbage collector.
  objects: StatefulSet/garbage-collector
  fields: [spec/template/spec/containers/0/env/RUST_BACKTRACE]

- reason: >-
    Chroma's config file has the address of the work queue one level too deep, where no component reads it. Our file repeats the address where
    the components read it. The original operator moves it there for 52ce844, together with the timeouts. Ours are Chroma's defaults.
  objects: ConfigMap/*
  fields:
    - data/config.yaml/compaction_service/work_queue
    - data/config.yaml/fn_consumer_service/work_queue
    - data/config.yaml/fn_consumer_service/fn_consumer

- reason: The query service reads the address of the sysdb here. Otherwise it uses its default, which is right only in the namespace chroma.
  objects: ConfigMap/*
  fields: [data/config.yaml/query_service/mcmr_sysdb/host, data/config.yaml/query_service/mcmr_sysdb/port]

- reason: By default, a compactor ignores a collection for good after five failures. An outage of the bucket causes them within a minute.
  objects: StatefulSet/compaction-service
  fields: [spec/template/spec/containers/0/env/CHROMA_COMPACTION_SERVICE__COMPACTOR__MAX_FAILURE_COUNT]

- reason: Several stores refuse the checksums that the SDK for S3 adds to each upload.
  objects: "*/*"
  fields: [spec/template/spec/containers/0/env/AWS_REQUEST_CHECKSUM_CALCULATION]
