  memberlist_provider:
    custom_resource:
      kube_namespace: "${namespace}"
      memberlist_name: "fn-consumer-memberlist"
      queue_size: 100
  assignment_policy:
    rendezvous_hashing:
      hasher: Murmur3
