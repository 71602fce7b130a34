# The namespace of Crossplane. The chart creates its namespaced objects there.
crossplaneNamespace: crossplane-system

# The registry of the packages and of the function's image.
registry: ${registry}

# The names of Secrets for the registry, in the namespace of Crossplane. For the agent in the Pods of the servers, also set
# input.agent.pullSecrets.
pullSecrets: []

# Makes Chroma a Crossplane claim. To change this later, first delete all Chromas and the Configuration.
claims: false

# Adds the roles function-chroma:view and function-chroma:edit to Kubernetes' roles view, edit and admin.
aggregateRoles: false

# The settings of the function for all Compositions, like images, agent and vald.
input: {}

# Lets OpenShift assign the user IDs of the servers.
openshift: false

# Replaces the runtime settings of provider-kubernetes with those for OpenShift. Do not set it if the cluster has the provider already.
openshiftProvider: false

# The address that Crossplane pulls provider-kubernetes from, after a rewrite by an ImageConfig. Only openshiftProvider and keepDefault use it.
providerRepository: xpkg.crossplane.io/crossplane-contrib/provider-kubernetes

# Keeps Crossplane from installing provider-kubernetes. Set it if the cluster has the provider from another registry, or a version after 1.4.1.
skipProvider: false

# Adds the objects that earlier releases installed for provider-kubernetes, so that GitOps tools do not prune them.
keepDefault: false

monitoring:
  # Adds PodMonitors, alerts and a Grafana dashboard to the namespace of the release. It needs the Prometheus Operator.
  enabled: false
  # The labels by which Prometheus selects them, like release: kube-prometheus-stack.
  labels: {}

# A Job completes each installation, upgrade and removal.
hooks:
  # Empty: the image of the function in the registry.
  image: ""
  # How long the Job waits. Keep it below the --timeout of Helm, so that the Job can say what it waited for.
  timeout: 4m
  nodeSelector: {}
  tolerations: []
