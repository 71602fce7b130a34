# How Crossplane runs the function. The ImageConfig also selects a function that Crossplane has installed as a dependency.
---
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: function-chroma
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  deploymentTemplate:
    spec:
      # Two, because nothing is reconciled while no Pod runs.
      replicas: 2
      # By default, one lost Pod would make the Deployment unavailable, and so the Function unhealthy.
      strategy:
        type: RollingUpdate
        rollingUpdate:
          maxUnavailable: 1
      # Required by the schema. Crossplane fills it in.
      selector: {}
      template:
        metadata:
          labels:
            app.kubernetes.io/name: function-chroma
        spec:
          # Without the two security contexts, Crossplane sets the user 2000, which OpenShift refuses. The image has a user.
          securityContext:
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          topologySpreadConstraints:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/name: function-chroma
            matchLabelKeys: [pod-template-hash]
            maxSkew: 1
            topologyKey: kubernetes.io/hostname
            whenUnsatisfiable: ScheduleAnyway
          # With a second constraint, the scheduler would ignore both for nodes without the label of a zone.
          affinity:
            podAntiAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
              - weight: 100
                podAffinityTerm:
                  labelSelector:
                    matchLabels:
                      app.kubernetes.io/name: function-chroma
                  topologyKey: topology.kubernetes.io/zone
          terminationGracePeriodSeconds: 45
          containers:
          - name: package-runtime
            # Crossplane looks up the Pods at most every 30 s. In a drain, it may know only the evicted ones.
            lifecycle:
              preStop:
                sleep:
                  seconds: 15
            securityContext:
              allowPrivilegeEscalation: false
              capabilities:
                drop: [ALL]
            env:
            # Without this variable, the function uses the ClusterProviderConfig default, which earlier releases installed.
            - name: CHROMA_PROVIDER_CONFIG
              value: function-chroma
            # The settings for all Compositions. The Input of a Composition overrides them.
            - name: CHROMA_INPUT
              value: ${input}
            # More frequent garbage collection: with 300 Chromas, 55 MB of memory instead of 73, and a fifth more CPU time.
            - name: GOGC
              value: "30"
            readinessProbe:
              tcpSocket:
                port: 9443
              periodSeconds: 2
            resources:
              requests:
                cpu: 50m
                memory: 64Mi
              limits:
                memory: 256Mi
---
apiVersion: pkg.crossplane.io/v1beta1
kind: ImageConfig
metadata:
  name: function-chroma
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  matchImages:
  - type: Prefix
    prefix: ${registry}/function-chroma
  runtime:
    configRef:
      name: function-chroma
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: function-chroma
  namespace: crossplane-system
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: function-chroma
