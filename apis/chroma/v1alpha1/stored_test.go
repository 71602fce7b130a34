package v1alpha1

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestStatusOfEachReleaseIsRead(t *testing.T) {
	cases := map[string]struct {
		stored string
		want   ChromaStatus
		fails  bool
	}{
		"Today": {
			stored: `{"phase":"Ready","pvcUID":"a","components":[{"name":"sysdb","replicas":2,"ready":1}]}`,
			want:   ChromaStatus{Phase: PhaseReady, PVCUID: "a", Components: []ComponentStatus{{Name: "sysdb", Replicas: 2, Ready: 1}}},
		},
		"ClaimUID": {
			stored: `{"claimUID":"a","acceptedClaim":"new/b"}`,
			want:   ChromaStatus{PVCUID: "a", AcceptedPVC: "new/b"},
		},
		"NewNameWins": {
			stored: `{"claimUID":"a","pvcUID":"b"}`,
			want:   ChromaStatus{PVCUID: "b"},
		},
		"DataAttemptWins": {
			stored: `{"dataBefore":"{\"dataRecord\":\"a/1\"}","dataAttempt":{"state":"Sent","record":"a/2"}}`,
			want:   ChromaStatus{DataAttempt: &DataAttempt{State: "Sent", Record: "a/2"}},
		},
		"DataBeforeWithoutRecord": {stored: `{"dataBefore":"sent {}"}`},
		"ComponentsByName": {
			stored: `{"components": {"sysdb":{"replicas":1,"ready":1},"queryService":{"replicas":2,"ready":0,"members":0}}}`,
			want: ChromaStatus{Components: []ComponentStatus{
				{Name: "queryService", Replicas: 2, Members: new(int32(0))}, {Name: "sysdb", Replicas: 1, Ready: 1},
			}},
		},
		"ComponentsPrunedByTheAPIServer": {stored: `{"components":{}}`},
		"NoComponents":                   {stored: `{"components":null}`},
		"OtherComponents":                {stored: `{"components":"all"}`, fails: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got ChromaStatus
			if err := json.Unmarshal([]byte(tc.stored), &got); (err != nil) != tc.fails {
				t.Fatalf("want failure %v, got %v", tc.fails, err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
