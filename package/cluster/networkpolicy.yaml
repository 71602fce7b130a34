# The function connects only to DNS, and to the Postgres and the bucket of distributed Chromas. Users choose these addresses, so
# this policy denies only the addresses of cloud metadata. If your databases have known addresses, allow only those.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: function-chroma
  namespace: crossplane-system
  labels:
    app.kubernetes.io/name: function-chroma
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: function-chroma
  policyTypes: [Ingress, Egress]
  ingress:
  # Crossplane's calls, which need a client certificate, and metrics.
  - ports:
    - port: 9443
      protocol: TCP
    - port: 8080
      protocol: TCP
  egress:
  # DNS at any address: it is link-local on GKE and with NodeLocal DNSCache. OpenShift's DNS Pods listen on 5353.
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    - port: 5353
      protocol: UDP
    - port: 5353
      protocol: TCP
  - to:
    # With Cilium, an ipBlock matches no Pod.
    - namespaceSelector: {}
    - ipBlock:
        cidr: 0.0.0.0/0
        except: [169.254.0.0/16]
    - ipBlock:
        cidr: ::/0
        except: ["fe80::/10", "fd00:ec2::254/128"]
    ports:
    - protocol: TCP
