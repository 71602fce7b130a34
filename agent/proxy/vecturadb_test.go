package proxy

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestAddedRoutesShowOnlyTheScope(t *testing.T) {
	skip.Below(t, level.Merge)
	s := newShared(t, server.VecturaDB)
	const missing, databases = "00000000-0000-4000-8000-000000000000", "/api/v2/tenants/acme%20corp/databases"
	const count, byID, batch = databases + "_count", databases + "/by-id/", databases + "/batch/get"
	shop, blog := s.send(s.direct, "", "GET", own.path(), "").Body, s.send(s.direct, "", "GET", sibling.path(), "").Body
	all := fmt.Sprintf(`{"ids":[%q,%q,%q,%q]}`, s.databaseIDs[own], s.databaseIDs[sibling], s.databaseIDs[foreign], missing)
	notFound := func(kind, id string) string {
		return string(errorBody(http.StatusNotFound, kind+" ["+id+"] does not exist."))
	}
	addInput := own.path() + "/collections/" + s.ids[own] + "/attached_functions/f/add_input"
	input := fmt.Sprintf(`{"input_collection_id":%q}`, s.ids[own])
	noFunction := s.send(s.direct, "", "POST", addInput, input).Body
	for name, test := range map[string]struct {
		token, method, path, body string
		status                    int
		want                      string
	}{
		"CountOfServer":     {"reader", "GET", count, "", 200, "2"},
		"CountOfTenant":     {"tenant-reader", "GET", count, "", 200, "2"},
		"CountOfDatabase":   {"database-reader", "GET", count, "", 200, "1"},
		"CountBeforeItsOwn": {"early", "GET", count, "", 200, "0"},
		"OwnID":             {"database-reader", "GET", byID + s.databaseIDs[own], "", 200, shop},
		"IDOfSibling":       {"database", "GET", byID + s.databaseIDs[sibling], "", 404, notFound("Database", s.databaseIDs[sibling])},
		"MissingID":         {"database", "GET", byID + missing, "", 404, notFound("Database", missing)},
		"IDInTenant":        {"tenant", "GET", byID + s.databaseIDs[sibling], "", 200, blog},
		"BatchOfTenant":     {"tenant-reader", "POST", batch, all, 200, "[" + blog + "," + shop + "]"},
		"BatchOfDatabase":   {"database-reader", "POST", batch, all, 200, "[" + shop + "]"},
		"BatchBeforeItsOwn": {"early", "POST", batch, all, 200, "[]"},
		"InputOfServer":     {"full", "POST", addInput, input, 404, noFunction},
	} {
		got := s.send(s.proxy, test.token, test.method, test.path, test.body)
		if diff := cmp.Diff([]any{test.status, s.decoded(test.want)}, []any{got.Status, s.decoded(got.Body)}); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
	for p, status := range map[place]int{own: 200, sibling: 404} {
		if diff := cmp.Diff(answer{Status: status, FromServer: true}, s.send(s.proxy, "database", "HEAD", byID+s.databaseIDs[p], "")); diff != "" {
			t.Errorf("HEAD of %v: -want, +got:\n%s", p, diff)
		}
	}
}

func TestForkBelongsToItsDatabaseAtOnce(t *testing.T) {
	skip.Below(t, level.Merge)
	s := newShared(t, server.VecturaDB)
	fork := func(token string, p place) string {
		return s.idIn(s.send(s.proxy, token, "POST", p.path()+"/collections/"+s.ids[p]+"/fork", `{"new_name":"fork"}`))
	}
	count := func(id string) int {
		return s.send(s.proxy, "database", "GET", own.path()+"/collections/"+id+"/count", "").Status
	}
	got := map[string]int{"Own": count(fork("database", own)), "OfSibling": count(fork("tenant", sibling))}
	if diff := cmp.Diff(map[string]int{"Own": 200, "OfSibling": 404}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
