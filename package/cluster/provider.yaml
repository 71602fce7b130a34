# provider-kubernetes writes PVCs and MemberLists as a ServiceAccount of this project. The provider may serve other applications,
# so its own ServiceAccount and its settings are unchanged.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: chroma-pvcs
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: ["*"]
      resources: [persistentvolumeclaims]
      operations: [DELETE]
  matchConditions:
  - name: objects-of-chromas
    expression: >-
      request.userInfo.username == 'system:serviceaccount:crossplane-system:function-chroma-objects'
  validations:
  - expression: "false"
    reason: Forbidden
    message: The ClusterProviderConfig function-chroma cannot delete PVCs. Remove Delete from spec.managementPolicies of the Object.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: chroma-pvcs
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  policyName: chroma-pvcs
  validationActions: [Deny]
---
# An Object in any namespace can name our ClusterProviderConfig, and would then change the PVCs of all namespaces. Administrators get no
# exception, because Argo CD and Flux apply the manifests of all teams as administrators.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: chroma-provider-config
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  failurePolicy: Fail
  matchConstraints:
    # The kinds without a namespace have another group, and cannot name a ClusterProviderConfig.
    resourceRules:
    - apiGroups: [kubernetes.m.crossplane.io]
      apiVersions: ["*"]
      resources: [objects, observedobjectcollections]
      operations: [CREATE, UPDATE]
  matchConditions:
  - name: our-config
    expression: >-
      [dyn(object), dyn(oldObject)].exists(o, o != null && o.?spec.?providerConfigRef.?name.orValue('') == 'function-chroma'
      && o.spec.providerConfigRef.?kind.orValue('') != 'ProviderConfig')
  - name: not-crossplane
    expression: >-
      request.userInfo.username != 'system:serviceaccount:crossplane-system:crossplane'
  variables:
  - name: besideCrossplane
    expression: >-
      request.userInfo.username.startsWith('system:serviceaccount:crossplane-system:')
  # Crossplane's ServiceAccount can have another name. Unlike a provider, it writes the status of all Chromas.
  - name: isCrossplane
    expression: >-
      variables.besideCrossplane && authorizer.group('chroma.chromadotnet.org').resource('chromas').subresource('status').check('update').allowed()
  - name: specs
    expression: >-
      [dyn(object).spec, dyn(oldObject).spec]
  - name: unchanged
    expression: >-
      variables.specs.all(spec, spec.all(field, field == 'managementPolicies' || variables.specs[0][?field] == variables.specs[1][?field]))
  # The provider writes its finalizer with the whole object, which adds defaults to the spec. Each version can add others.
  - name: sameEffect
    expression: >-
      variables.specs[0].?forProvider.?manifest == variables.specs[1].?forProvider.?manifest
      && ['providerConfigRef', 'references', 'observeObjects'].all(field, variables.specs[0][?field] == variables.specs[1][?field])
  validations:
  - expression: oldObject != null || variables.isCrossplane
    reason: Forbidden
    message: >-
      Only Crossplane may use the ClusterProviderConfig function-chroma. Name another one in spec.providerConfigRef.
      If you restore a backup, leave this object out, because Crossplane creates it again.
  - expression: oldObject == null || variables.unchanged || variables.besideCrossplane && variables.sameEffect || variables.isCrossplane
    reason: Forbidden
    message: >-
      Only Crossplane may change the spec of an object that uses the ClusterProviderConfig function-chroma, apart from spec.managementPolicies.
      Change the Chroma instead.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: chroma-provider-config
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  policyName: chroma-provider-config
  validationActions: [Deny]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: function-chroma-objects
  namespace: crossplane-system
  labels:
    app.kubernetes.io/name: function-chroma
  annotations:
    # Kubernetes deletes a token whose ServiceAccount does not exist yet.
    argocd.argoproj.io/sync-wave: "-1"
automountServiceAccountToken: false
---
# Kubernetes writes the token into this Secret.
apiVersion: v1
kind: Secret
metadata:
  name: function-chroma-objects
  namespace: crossplane-system
  labels:
    app.kubernetes.io/name: function-chroma
  annotations:
    kubernetes.io/service-account.name: function-chroma-objects
type: kubernetes.io/service-account-token
---
# The token of this ServiceAccount does not expire, so it has only the necessary permissions.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: function-chroma:objects
  labels:
    app.kubernetes.io/name: function-chroma
rules:
# With the admission plugin OwnerReferencesPermissionEnforcement, as on OpenShift, a change of the owner needs delete. The policy
# chroma-pvcs refuses each real deletion.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, create, patch, delete]
- apiGroups: [chroma.cluster]
  resources: [memberlists]
  verbs: [get, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: function-chroma:objects
  labels:
    app.kubernetes.io/name: function-chroma
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: function-chroma:objects
subjects:
- kind: ServiceAccount
  name: function-chroma-objects
  namespace: crossplane-system
---
# Crossplane defines the kind Object only if a policy activates it. An administrator may have narrowed the default policy.
apiVersion: apiextensions.crossplane.io/v1alpha1
kind: ManagedResourceActivationPolicy
metadata:
  name: function-chroma
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  activate:
  - objects.kubernetes.m.crossplane.io
