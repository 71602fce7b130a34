# The components of a distributed Chroma find each other through MemberLists. The sysdb writes them.
# Chroma's programs and its Helm chart expect exactly these names and types.
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: memberlists.chroma.cluster
spec:
  scope: Namespaced
  group: chroma.cluster
  names: {kind: MemberList, listKind: MemberListList, singular: memberlist, plural: memberlists, shortNames: [ml]}
  versions:
  - name: v1
    storage: true
    served: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              members: # One item for each ready Pod.
                type: array
                items:
                  type: object
                  properties:
                    member_id: {type: string} # The name of the Pod.
                    member_node_name: {type: string} # The Node that runs the Pod.
                    member_ip: {type: string} # The address of the Pod.
