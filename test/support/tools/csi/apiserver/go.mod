module k8s.io/apiserver

go 1.26.0

require k8s.io/component-base v0.36.4
