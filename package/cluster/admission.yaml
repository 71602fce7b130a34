# Refuses to delete a Chroma with the policy Retain while Kubernetes would still delete its PVC. After a change to Retain, the
# function and provider-kubernetes need a moment to protect the PVC. They cannot protect it after the Chroma is deleted.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: chroma-retain
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [chroma.chromadotnet.org]
      apiVersions: ["*"]
      resources: [chromas]
      operations: [DELETE]
  matchConditions:
  # Crossplane completes deletions that this policy has allowed.
  - name: not-crossplane
    expression: >-
      request.userInfo.username != 'system:serviceaccount:crossplane-system:crossplane'
  variables:
  # Deleting a namespace deletes its PVCs anyway. This is a variable, because match conditions cannot read the namespace.
  - name: leaving
    expression: >-
      namespaceObject != null && has(namespaceObject.metadata.deletionTimestamp)
  - name: wanted
    expression: >-
      has(oldObject.spec.pvcDeletionPolicy) ? oldObject.spec.pvcDeletionPolicy : 'Retain'
  - name: effective
    expression: >-
      has(oldObject.status) && has(oldObject.status.pvcDeletionPolicy) ? oldObject.status.pvcDeletionPolicy : 'Retain'
  - name: pvc
    expression: >-
      has(oldObject.status) && has(oldObject.status.pvc) ? oldObject.status.pvc : oldObject.metadata.name + '-1'
  validations:
  - expression: variables.wanted != 'Retain' || variables.effective != 'Delete' || variables.leaving
    reason: Forbidden
    messageExpression: >-
      'spec.pvcDeletionPolicy is Retain, but PVC ' + variables.pvc + ' would still be deleted. Try again in a few seconds, '
      + 'when status.pvcDeletionPolicy is Retain. If it does not change, the function or provider-kubernetes is not running. '
      + 'To keep the volume without them, run this command, set spec.pvcDeletionPolicy to Delete, and delete the Chroma: '
      + 'kubectl patch pv "$(kubectl get pvc ' + variables.pvc + ' -n ' + oldObject.metadata.namespace
      + ' -o jsonpath={.spec.volumeName})" -p \'{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}\''
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: chroma-retain
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  policyName: chroma-retain
  validationActions: [Deny]
---
# Refuses an object that has the name of a composed object, but lacks the annotation by which Crossplane finds its objects. With
# such an object, Crossplane cannot reconcile the Chroma, and a deleted Pod does not return.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: chroma-objects
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  # The API server also evaluates this policy for objects of other applications. A failure must not block them.
  failurePolicy: Ignore
  paramKind:
    apiVersion: chroma.chromadotnet.org/v1alpha1
    kind: Chroma
  matchConstraints:
    resourceRules:
    - apiGroups: ["", apps, batch, networking.k8s.io, policy, rbac.authorization.k8s.io, kubernetes.m.crossplane.io]
      apiVersions: ["*"]
      resources: [configmaps, cronjobs, deployments, jobs, networkpolicies, objects, poddisruptionbudgets, pods, rolebindings, roles, secrets, serviceaccounts, services, statefulsets]
      operations: [CREATE, UPDATE]
    # The API server evaluates the policy once for each Chroma in the namespace. Without this selector, 300 Chromas add 13 ms to
    # each write of Crossplane.
    objectSelector:
      matchExpressions:
      - {key: crossplane.io/composite, operator: DoesNotExist}
  matchConditions:
  - name: no-annotation
    expression: >-
      !has(object.metadata.annotations) || !('crossplane.io/composition-resource-name' in object.metadata.annotations)
  # An object without the annotation can still be changed and deleted.
  - name: new-or-removed
    expression: >-
      oldObject == null || has(oldObject.metadata.annotations) && 'crossplane.io/composition-resource-name' in oldObject.metadata.annotations
  # Crossplane ignores the objects of other controllers.
  - name: no-other-controller
    expression: >-
      !has(object.metadata.ownerReferences) || !object.metadata.ownerReferences.exists(o, has(o.controller) && o.controller && o.kind != 'Chroma')
  validations:
  - expression: >-
      has(params.metadata.deletionTimestamp) || !has(params.spec.crossplane) || !has(params.spec.crossplane.resourceRefs)
      || !params.spec.crossplane.resourceRefs.exists(r, r.kind == request.kind.kind && r.name == object.metadata.name)
    reason: Forbidden
    messageExpression: >-
      'Chroma ' + params.metadata.name + ' composes ' + request.kind.kind + ' ' + object.metadata.name
      + '. Use another name, or keep the annotation crossplane.io/composition-resource-name.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: chroma-objects
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  policyName: chroma-objects
  # All Chromas in the namespace of the object.
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
---
# Crossplane creates the Pods of a Chroma, so the API server does not ask whether the user may. A ServiceAccount gives a Pod an identity,
# labels and annotations can make a webhook add any container, and anti-affinity keeps Pods of others from nodes. This policy asks.
# It also asks whether the user may read the Secret with which a Pod restores the backups of another namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: chroma-pod-settings
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [chroma.chromadotnet.org]
      apiVersions: ["*"]
      resources: [chromas, chromas/status, xchromas, xchromas/status]
      operations: [CREATE, UPDATE]
    # For its backups and restores.
    - apiGroups: [vald.vdaas.org]
      apiVersions: ["*"]
      resources: [valdoperatorreleases, valdoperatorreleases/status]
      operations: [CREATE, UPDATE]
  matchConditions:
  # Crossplane may create Pods. This spares its many writes the evaluation.
  - name: not-crossplane
    expression: >-
      request.userInfo.username != 'system:serviceaccount:crossplane-system:crossplane'
  variables:
  # The new object and the old one. With another claim, an XChroma has other Pods, so it counts as new.
  - name: objects
    expression: >-
      [dyn(object), oldObject != null && oldObject.spec.?claimRef == object.spec.?claimRef ? dyn(oldObject) : dyn({'spec': {}})]
  # Their parts with a ServiceAccount and metadata.
  - name: parts
    expression: >-
      variables.objects.map(o, [dyn(o.spec), o.spec.?backup.orValue({}), o.spec.?storage.?source.?backup.orValue({}), o.spec.?gateway.orValue({})])
  # Their terms of anti-affinity that can select Pods of other namespaces: those of the server, and of each component.
  - name: terms
    expression: >-
      variables.objects.map(o, ([dyn(o.spec)] + ['frontend', 'sysdb', 'logService', 'queryService', 'compactionService',
      'garbageCollector', 'workQueue', 'fnConsumer'].map(name, o.spec.?distributed[?name].orValue({})))
      .map(part, part.?affinity.?podAntiAffinity.orValue({})).map(anti,
      (anti.?requiredDuringSchedulingIgnoredDuringExecution.orValue([])
      + anti.?preferredDuringSchedulingIgnoredDuringExecution.orValue([]).map(weighted, weighted.podAffinityTerm))
      .filter(term, has(term.namespaceSelector) || size(term.?namespaces.orValue([])) > 0)))
  # The function falls back to this spec, which can have all of these fields.
  - name: fallbacks
    expression: >-
      variables.objects.map(o, o.?status.?lastReadySpec.orValue(''))
  # The requests to restore, as JSON. It can also write a letter as an escape.
  - name: requests
    expression: >-
      variables.objects.map(o, [o.?metadata.?annotations[?'chroma.chromadotnet.org/restore'].orValue(''), string(o.?status.?restore.?request.orValue(''))])
  - name: restores
    expression: >-
      variables.requests.map(texts, texts.filter(text, text.matches(r'serviceAccountName|podMetadata|\\u00[4-7]')))
  # An XChroma has no namespace, so its user needs the permission in all namespaces.
  - name: permitted
    expression: >-
      authorizer.group('').resource('pods').namespace(request.?namespace.orValue('')).check('create').allowed()
      || authorizer.requestResource.subresource('podsettings').check('update').allowed()
  - name: advice
    expression: >-
      ', you need the permission to create Pods in ' + (request.kind.kind == 'XChroma' ? 'all namespaces' : 'the namespace ' + request.namespace)
      + '. An administrator can instead grant you the verb update on the resource ' + request.resource.resource + '/podsettings.'
  - name: unchanged
    expression: >-
      [0, 1, 2, 3].all(i, ['serviceAccountName', 'podMetadata'].all(field, !(field in variables.parts[0][i])
      || field in variables.parts[1][i] && variables.parts[0][i][field] == variables.parts[1][i][field]))
  - name: ownPrefix
    expression: >-
      request.?namespace.orValue('') + '/'
  # A name without a namespace finds other namespaces too, but the plugin sends it for an object that has no backup yet. So it is
  # allowed to users who can create the plugin's Jobs. A Job can read each Secret of its namespace anyway.
  - name: createsJobs
    expression: >-
      authorizer.group('batch').resource('jobs').namespace(request.?namespace.orValue('')).check('create').allowed()
  - name: newSources
    expression: >-
      [variables.parts[0][2]].filter(source, has(source.of) && !source.of.startsWith(variables.ownPrefix)
      && ['of', 'repositorySecret', 'snapshot', 'at', 'before'].exists(field, source[?field] != variables.parts[1][2][?field]))
  # CEL cannot parse JSON, so each key counts, at any depth. An escaped letter can hide a key.
  - name: newRequests
    expression: >-
      variables.requests[0].filter(text, !(text in variables.requests[1])).map(text, {
      'escapes': text.findAll(r'\\u00[4-7]', 1),
      'others': text.findAll(r'"of"\s*:\s*"[^"]*').map(pair, pair.split('"')[3]).filter(of, !of.startsWith(variables.ownPrefix)),
      'secrets': text.findAll(r'"repositorySecret"\s*:\s*"[^"]*').map(pair, pair.split('"')[3])})
      .filter(found, size(found.escapes) + size(found.others) > 0)
  # If the Secret of a request is in doubt, its name is empty, which means all Secrets.
  - name: requestSecrets
    expression: >-
      variables.newRequests.map(found, size(found.escapes) == 0 && size(found.secrets) == 1 ? found.secrets[0] : '')
  - name: secretAdvice
    expression: >-
      request.kind.kind == 'XChroma' ? ' in all namespaces.'
      : '. For the backups of this namespace, set of (the flag --of) to ' + variables.ownPrefix + 'NAME.'
  validations:
  - expression: variables.unchanged && variables.restores[0].all(text, text in variables.restores[1]) || variables.permitted
    reason: Forbidden
    messageExpression: >-
      'To set serviceAccountName or podMetadata' + variables.advice
  - expression: >-
      [0, 1, 2, 3, 4, 5, 6, 7, 8].all(i, variables.terms[0][i].all(term, term in variables.terms[1][i])) || variables.permitted
    reason: Forbidden
    messageExpression: >-
      'To set namespaces or namespaceSelector in a podAntiAffinity' + variables.advice
  - expression: variables.fallbacks[0] == '' || variables.fallbacks[0] == variables.fallbacks[1] || variables.permitted
    reason: Forbidden
    messageExpression: >-
      'To set status.lastReadySpec' + variables.advice
  # These are two rules, because the cost limit allows an expression only two checks of permissions.
  - expression: >-
      variables.newSources.all(source,
      authorizer.group('').resource('secrets').namespace(request.?namespace.orValue('')).name(source.repositorySecret.name).check('get').allowed()
      || !source.of.contains('/') && variables.createsJobs)
    reason: Forbidden
    messageExpression: >-
      'spec.storage.source.backup.of can mean the backups of another namespace, so you need the permission to get the Secret '
      + string(variables.newSources[0].repositorySecret.name) + variables.secretAdvice
  - expression: >-
      variables.requestSecrets.all(secret,
      authorizer.group('').resource('secrets').namespace(request.?namespace.orValue('')).name(secret).check('get').allowed())
      || variables.newRequests.all(found, size(found.escapes) == 0 && found.others.all(of, of.matches('^[-a-z0-9.:]+$'))) && variables.createsJobs
    reason: Forbidden
    messageExpression: >-
      'The request to restore can mean the backups of another namespace, so you need the permission to get '
      + (variables.requestSecrets[0] == '' ? 'all Secrets' : 'the Secret ' + string(variables.requestSecrets[0])) + variables.secretAdvice
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: chroma-pod-settings
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  policyName: chroma-pod-settings
  validationActions: [Deny]
---
# Refuses a request above its limit. The definition cannot have this rule: Kubernetes 1.30 to 1.33 overestimate its cost, and would refuse
# the definition.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: chroma-resources
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [chroma.chromadotnet.org]
      apiVersions: ["*"]
      resources: [chromas, xchromas]
      operations: [CREATE, UPDATE]
    - apiGroups: [vald.vdaas.org]
      apiVersions: ["*"]
      resources: [valdoperatorreleases]
      operations: [CREATE, UPDATE]
  matchConditions:
  # Crossplane copies a claim that is older than this policy to its XChroma, where the function reports the mistake.
  - name: not-crossplane
    expression: >-
      request.userInfo.username != 'system:serviceaccount:crossplane-system:crossplane'
  variables:
  # The fields resources of the new object and of the old one, with their paths.
  - name: fields
    expression: >-
      [dyn(object), oldObject != null ? dyn(oldObject) : dyn({'spec': {}})].map(o,
      ([{'path': dyn('spec'), 'value': o.spec}]
      + ['backup', 'gateway'].filter(key, key in o.spec).map(key, {'path': dyn('spec.' + key), 'value': o.spec[key]})
      + [{'path': dyn('spec.storage.source.backup'), 'value': dyn(o.spec.?storage.?source.?backup.orValue({}))}]
      + o.spec.?distributed.orValue({}).map(key, {'path': dyn('spec.distributed.' + key), 'value': o.spec.distributed[key]}))
      .filter(part, type(part.value) == map && has(part.value.resources))
      .map(part, {'path': part.path, 'requests': part.value.resources.?requests.orValue({}), 'limits': part.value.resources.?limits.orValue({})}))
  # Only new and changed fields count, so that an older object can be updated and deleted. It can have an exponent that takes hours to parse.
  - name: problems
    expression: >-
      variables.fields[0].filter(field, !(field in variables.fields[1])).map(field, field.requests.filter(name, name in field.limits
      && [field.requests[name], field.limits[name]].all(q, !string(q).matches('[eE][-+]?[0-9]{3}') && isQuantity(string(q)))
      && quantity(string(field.requests[name])).isGreaterThan(quantity(string(field.limits[name]))))
      .map(name, field.path + '.resources.requests[' + name + ']: ' + string(field.requests[name]) + ' is above its limit ' + string(field.limits[name])))
      .filter(problems, size(problems) > 0)
  validations:
  - expression: size(variables.problems) == 0
    reason: Invalid
    messageExpression: >-
      string(variables.problems[0][0]) + ': lower the request or raise the limit'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: chroma-resources
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  policyName: chroma-resources
  validationActions: [Deny]
---
# Argo CD can take a PVC for its own because of the label app.kubernetes.io/instance, and prune it. The function prevents that with
# annotations, but it cannot reach a PVC whose Chroma was deleted with an earlier release. Argo CD can also prune an XChroma,
# because Crossplane copies the labels of the claim. With the policy Delete, Kubernetes would then delete the PVC.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: chroma-keep-pvc
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      resources: [persistentvolumeclaims]
      operations: [DELETE]
    - apiGroups: [chroma.chromadotnet.org]
      apiVersions: ["*"]
      resources: [xchromas]
      operations: [DELETE]
  matchConditions:
  - name: has-data
    expression: >-
      request.kind.kind == 'XChroma' ? has(oldObject.spec.claimRef) : 'chroma.chromadotnet.org/chroma' in oldObject.metadata.?labels.orValue({})
  # Argo CD has the first name in its own cluster, and the second in others. Its Helm chart and its operator add a prefix.
  - name: argo-cd
    expression: >-
      request.userInfo.username.matches('^system:serviceaccount:.*argocd-(application-controller|manager)$')
  validations:
  - expression: request.kind.kind != 'XChroma'
    reason: Forbidden
    messageExpression: >-
      'XChroma ' + oldObject.metadata.name + ' belongs to a claim, so Argo CD must not delete it. To let the sync succeed: '
      + 'kubectl annotate xchroma ' + oldObject.metadata.name
      + ' argocd.argoproj.io/sync-options=Prune=false,Delete=false argocd.argoproj.io/compare-options=IgnoreExtraneous'
  # Argo CD sets this annotation only on what it has applied from Git.
  - expression: >-
      request.kind.kind == 'XChroma' || 'argocd.argoproj.io/tracking-id' in oldObject.metadata.?annotations.orValue({})
    reason: Forbidden
    messageExpression: >-
      'PVC ' + oldObject.metadata.name + ' has the data of a Chroma, so Argo CD must not delete it. To let the sync succeed: '
      + 'kubectl annotate pvc ' + oldObject.metadata.name + ' -n ' + oldObject.metadata.namespace
      + ' argocd.argoproj.io/sync-options=Prune=false,Delete=false argocd.argoproj.io/compare-options=IgnoreExtraneous'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: chroma-keep-pvc
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  policyName: chroma-keep-pvc
  validationActions: [Deny]
