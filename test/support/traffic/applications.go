package traffic

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// ownText is for records whose text is their ID.
func ownText(id string) (string, bool) { return id, true }

// refreshFiles does what LlamaIndex does with a changed file: it deletes the chunks by their metadata, and adds new
// ones. Meanwhile, three users search with a filter that all 3,000 chunks match.
func refreshFiles(ctx context.Context, r *run) {
	const files, chunks = 150, 20
	s, random, want := r.connect(Files), rand.New(rand.NewPCG(r.Seed, 1)), map[string]string{}
	defer s.close()
	collection, opened := s.open(ctx, "chunks")
	if !opened {
		return
	}
	add := func(file, version int) {
		var records []record
		for chunk := range chunks {
			delete(want, fmt.Sprintf("%d/%d/%d", file, version-1, chunk))
			id := fmt.Sprintf("%d/%d/%d", file, version, chunk)
			records, want[id] = append(records, record{id, id}), id
		}
		s.ok("add", s.Add(ctx, collection, s.batch(map[string]any{"document_id": file, "public": true}, records...)))
	}
	var versions [files]int
	for file := range versions {
		add(file, 0)
	}
	var users sync.WaitGroup
	var done atomic.Bool
	for user := range 3 {
		users.Go(func() {
			s := r.connect(Files)
			defer s.close()
			for i := 0; !done.Load(); i++ {
				question := fmt.Sprint("question ", user, i)
				if ids, ok := s.search(ctx, collection, question, map[string]any{"public": true}, ownText); ok && len(ids) != 5 {
					s.wrongf("the search %q found %d records instead of 5", question, len(ids))
				}
				r.note(func(result *Result) { result.FileSearches++ })
				time.Sleep(r.Pace / 5)
			}
		})
	}
	r.repeat(ctx, 1, func(round int) {
		if round == r.Rounds/2 && r.Halfway != nil {
			users.Go(r.Halfway)
		}
		file := random.IntN(files)
		s.ok("delete", s.Delete(ctx, collection, client.Selection{Where: map[string]any{"document_id": file}}))
		versions[file]++
		add(file, versions[file])
	})
	done.Store(true)
	users.Wait()
	s.expect(ctx, "all", collection, client.Selection{}, want)
}

// rememberChats does what mem0 does for each message: it searches the memories of one user, and then adds, updates or
// deletes a single one. All users share a collection.
func rememberChats(ctx context.Context, r *run) {
	const users, mostMemories = 4, 40
	first := r.connect(Memory)
	defer first.close()
	collection, opened := first.open(ctx, "memories")
	if !opened {
		return
	}
	var chats sync.WaitGroup
	for user := range users {
		chats.Go(func() {
			s, random, memories := r.connect(Memory), rand.New(rand.NewPCG(r.Seed, uint64(10+user))), map[string]string{}
			defer s.close()
			own := map[string]any{"user_id": fmt.Sprint("user-", user)}
			textOf := func(id string) (string, bool) { text, has := memories[id]; return text, has }
			r.repeat(ctx, 1, func(round int) {
				message := fmt.Sprintf("message %d of user %d", round, user)
				s.search(ctx, collection, message, own, textOf)
				ids, choice := slices.Sorted(maps.Keys(memories)), random.IntN(4)
				if len(ids) < 5 || choice < 2 && len(ids) < mostMemories {
					memories[message] = message
					s.ok("add", s.Add(ctx, collection, s.batch(own, record{message, message})))
					return
				}
				id := ids[random.IntN(len(ids))]
				s.expect(ctx, message, collection, client.Selection{IDs: []string{id}}, map[string]string{id: memories[id]})
				if choice%2 == 0 {
					memories[id] = message
					s.ok("update", s.Update(ctx, collection, s.batch(own, record{id, message})))
					return
				}
				delete(memories, id)
				s.ok("delete", s.Delete(ctx, collection, client.Selection{IDs: []string{id}}))
			})
			s.expect(ctx, fmt.Sprint("user ", user), collection, client.Selection{Where: own}, memories)
		})
	}
	chats.Wait()
}

// MostIdle are the connections that the application Web leaves open. The proxy and the gateway accept fewer.
const MostIdle = 1600

// serveWeb creates a client for each request, and never closes it. Python's HttpClient asks for the identity on one
// connection, and checks the tenant and the database on a second one.
func serveWeb(ctx context.Context, r *run) {
	first := r.connect(Web)
	collection, opened := first.open(ctx, "pages")
	first.ok("add", first.Add(ctx, collection, first.batch(nil, numbered("page", 50)...)))
	left := []session{first}
	defer func() {
		for _, s := range left {
			s.close()
		}
	}()
	if !opened {
		return
	}
	r.repeat(ctx, 10, func(round int) {
		s, admin := r.connect(Web), r.connect(Web)
		s.ok("identity", s.Call(ctx, http.MethodGet, "/auth/identity", nil, nil))
		admin.ok("get_tenant", admin.Call(ctx, http.MethodGet, "/tenants/"+Web, nil, nil))
		admin.ok("get_database", admin.Call(ctx, http.MethodGet, "/tenants/"+Web+"/databases/"+Database, nil, nil))
		if collection, opened := s.open(ctx, "pages"); opened {
			ids, _ := s.search(ctx, collection, fmt.Sprint("visit ", round), nil, ownText)
			s.answered(fmt.Sprint("visit ", round), ids)
		}
		for left = append(left, s, admin); len(left) > MostIdle; left = left[1:] {
			left[0].close()
		}
	})
}

// importAgain does what n8n does with the option Clear Collection: it deletes the collection, creates it, and upserts
// all documents.
func importAgain(ctx context.Context, r *run) {
	s := r.connect(Imports)
	defer s.close()
	r.repeat(ctx, 0.1, func(round int) {
		if round > 0 {
			s.ok("delete_collection", s.DeleteCollection(ctx, "documents"))
		}
		collection, opened := s.open(ctx, "documents")
		if !opened {
			return
		}
		name, want := fmt.Sprint("import ", round), map[string]string{}
		records := numbered(name, 60)
		for _, written := range records {
			want[written.id] = written.text
		}
		s.ok("upsert", s.Upsert(ctx, collection, s.batch(map[string]any{"source": name}, records...)))
		s.expect(ctx, name, collection, client.Selection{}, want)
		ids, _ := s.search(ctx, collection, name, nil, ownText)
		s.answered("search in "+name, ids)
	})
}

func numbered(prefix string, count int) []record {
	records := make([]record, count)
	for i := range records {
		id := fmt.Sprint(prefix, "/", i)
		records[i] = record{id, id}
	}
	return records
}
