# With these values, several Valds share the one Node, start and stop quickly, and survive a busy machine.
defaults:
  observability: {enabled: false} # The cluster has no collector.
  server_config:
    servers:
      grpc: {server: {probe_wait_time: 1ms}}
    healths:
      startup: {enabled: false}
      liveness: {enabled: false}
      readiness:
        readinessProbe: {initialDelaySeconds: 1, periodSeconds: 1, failureThreshold: 10}
        server: {probe_wait_time: 1ms}
agent: &small
  nodeSelector: {namespace: vald, type: general}
  podPriority: {enabled: false}
  resources: {requests: {cpu: 20m}}
discoverer:
  <<: *small
  discoverer: {discovery_duration: 1s}
gateway:
  lb:
    <<: *small
    minReplicas: 1
    gateway_config: {discoverer: {duration: 1s}}
manager:
  index: *small
