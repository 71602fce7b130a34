# Blue and green are separate objects, each with its own cluster and host. Apply settings/vald-delivery.yaml first.
# Change the idle one, copy the vectors, and then move the clients:
#   kubectl chroma copy vor/blue vor/green -n vald --source-context eks-blue --target-context eks-green --delete
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: blue
  namespace: vald
spec:
  crossplane:
    compositionRef:
      name: vald-delivery
  infrastructure:
    - role: blue
      type: eks
      active: true
      clusters:
        - id: eks-blue
          name: blue
      nodePools:
        general:
          replicas: 3
          machineResource:
            cpu: "4"
            memory: 16Gi
        agent:
          replicas: 6
          machineResource:
            cpu: "8"
            memory: 32Gi
  vectorEngine:
    name: blue
    vald:
      agent:
        ngt:
          dimension: 768
        persistentVolume:
          enabled: true
      gateway:
        indexReplica: 3
        ingress:
          enabled: true
          host: blue.vald.example.com
---
apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata:
  name: green
  namespace: vald
spec:
  crossplane:
    compositionRef:
      name: vald-delivery
  infrastructure:
    - role: green
      type: eks
      active: true
      clusters:
        - id: eks-green
          name: green
      nodePools:
        general:
          replicas: 3
          machineResource:
            cpu: "4"
            memory: 16Gi
        agent:
          replicas: 6
          machineResource:
            cpu: "8"
            memory: 32Gi
  vectorEngine:
    name: green
    vald:
      agent:
        ngt:
          dimension: 768
        persistentVolume:
          enabled: true
      gateway:
        indexReplica: 3
        ingress:
          enabled: true
          host: green.vald.example.com
