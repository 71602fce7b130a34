package job

import (
	"testing"

	networkingv1 "k8s.io/api/networking/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestKeepsOut(t *testing.T) {
	only := func(peers ...networkingv1.NetworkPolicyPeer) *chroma.Access { return &chroma.Access{AllowFrom: peers} }
	other := networkingv1.NetworkPolicyPeer{IPBlock: &networkingv1.IPBlock{CIDR: "192.0.2.0/24"}}
	for name, tc := range map[string]struct {
		spec chroma.ChromaSpec
		want bool
	}{
		"Open":                  {chroma.ChromaSpec{}, false},
		"OnlyTokens":            {chroma.ChromaSpec{Access: only()}, false},
		"OtherPeer":             {chroma.ChromaSpec{Access: only(other), Backup: &chroma.Backup{}}, true},
		"OurPeer":               {chroma.ChromaSpec{Access: only(other, Peer())}, false},
		"Distributed":           {chroma.ChromaSpec{Access: only(other), Mode: chroma.ModeDistributed}, true},
		"DistributedWithBackup": {chroma.ChromaSpec{Access: only(other), Mode: chroma.ModeDistributed, Backup: &chroma.Backup{}}, false},
	} {
		if got := KeepsOut(tc.spec); got != tc.want {
			t.Errorf("%s: want %t, got %t", name, tc.want, got)
		}
	}
}
