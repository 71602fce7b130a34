# The tests set these two. With sharedNamespace, one namespace stands for several clusters: names begin with that of the ValdRelease,
# and Pods need no Node labels.
image: vald-stand-in
sharedNamespace: "false"

# These defaults are what a ValdRelease of the tests can lack.
defaults:
  image: {tag: v1.8.1}
agent:
  enabled: true
  minReplicas: 0
  podManagementPolicy: OrderedReady
  ngt: {}
  persistentVolume: {}
discoverer:
  enabled: true
  clusterRole: {enabled: true, name: discoverer}
  clusterRoleBinding: {name: discoverer}
gateway:
  lb: {enabled: false, gateway_config: {}}
manager:
  index: {enabled: true, indexer: {}, corrector: {}}
