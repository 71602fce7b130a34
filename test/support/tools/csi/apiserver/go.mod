module k8s.io/apiserver

go 1.27.0

require k8s.io/component-base v0.36.4
