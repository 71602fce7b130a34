package searches

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// Results that each search asks for.
const Results = 10

type object = map[string]any

// A Search has its filter in the forms of Chroma and of Postgres.
type Search struct {
	Vector               []float32
	Where, WhereDocument object
	SQL                  string

	matches func(chunk int) bool
}

// A Case has another search in each round.
type Case struct {
	Name   string
	In     *Corpus
	search func(round int) Search
}

// Search of a round.
func (c Case) Search(round int) Search {
	s := c.search(round)
	if s.Vector == nil {
		s.Vector = c.In.Query(round)
	}
	return s
}

// equal has the value of another chunk in each round.
func (c *Corpus) equal(name, key string) Case {
	return Case{name, c, func(round int) Search {
		value := c.valueOf(key, randomOf(round, 7).IntN(c.Count))
		return Search{
			Where: object{key: value}, SQL: fmt.Sprintf(`%q = '%v'`, key, value),
			matches: func(chunk int) bool { return c.valueOf(key, chunk) == value },
		}
	}}
}

// newest matches a number of chunks.
func (c *Corpus) newest(name string, count int) Case {
	return Case{name, c, func(int) Search {
		from := c.valueOf("created", c.Count-count)
		return Search{
			Where: object{"created": object{"$gte": from}}, SQL: fmt.Sprint("created >= ", from),
			matches: func(chunk int) bool { return chunk >= c.Count-count },
		}
	}}
}

// Ends are the two cases that each corpus has.
func (c *Corpus) Ends() []Case {
	return []Case{c.equal("20 matches", "file"), c.equal("half of the records", "lang")}
}

// Unfiltered is the case with which the recall of the others is compared.
func (c *Corpus) Unfiltered() Case {
	return Case{"no filter", c, func(int) Search { return Search{SQL: "true", matches: func(int) bool { return true }} }}
}

// Filtered returns the cases of a large corpus, from few matches to many.
func (c *Corpus) Filtered() []Case {
	return []Case{
		c.Ends()[0], c.equal("200 matches", "user"), c.newest("1,000 matches", 1000), c.newest("2,000 matches", 2000),
		c.equal("5 % of the records", "shelf"), c.Ends()[1], c.newest("90 % of the records", c.Count*9/10),
		{"$contains, 5 %", c, func(int) Search {
			return Search{WhereDocument: object{"$contains": rareWord}, SQL: "document LIKE '%" + rareWord + "%'", matches: hasRareWord}
		}},
	}
}

// Far has a twentieth of the chunks as matches, and searches on the opposite side of their topic.
func (c *Corpus) Far() Case {
	return Case{"5 %, far from the query", c, func(round int) Search {
		topic, vector := round%topics, c.Query(round)
		for direction, share := range c.centers[topic] {
			for i := range vector {
				vector[i] -= share * c.basis[direction][i] / 50
			}
		}
		return Search{
			Vector: vector, Where: object{"topic": topic}, SQL: fmt.Sprint("topic = ", topic),
			matches: func(chunk int) bool { return topicOf(chunk) == topic },
		}
	}}
}

// A Server returns the IDs that it finds, after it has read their contents.
type Server func(ctx context.Context, s Search) ([]string, error)

// Chroma searches the collection of a corpus.
func (c *Corpus) Chroma(ctx context.Context, chroma *client.Client) (Server, error) {
	collection, err := chroma.Collection(ctx, c.Name)
	path := "/tenants/default_tenant/databases/default_database/collections/" + collection.ID + "/query"
	return func(ctx context.Context, s Search) ([]string, error) {
		body := object{"query_embeddings": [][]float32{s.Vector}, "n_results": Results, "where": s.Where, "where_document": s.WhereDocument}
		var answer struct{ IDs [][]string }
		err := chroma.Call(ctx, http.MethodPost, path, body, &answer)
		return slices.Concat(answer.IDs...), err
	}, err
}

// A Result of a case on one server.
type Result struct {
	// Median time of a search, in milliseconds.
	Median float64
	// Recall is the share of the true neighbors that the server has found.
	Recall float64
}

// Measure a case on some servers, which take turns. The first rounds only fill the caches.
func (c Case) Measure(ctx context.Context, rounds int, servers ...Server) ([]Result, error) {
	const warmUp = 3
	results, times := make([]Result, len(servers)), make([][]float64, len(servers))
	for round := range warmUp + rounds {
		search := c.Search(round)
		nearest := c.In.Nearest(search)
		for turn := range servers {
			i, began := (round+turn)%len(servers), time.Now()
			ids, err := servers[i](ctx, search)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", c.Name, err)
			}
			if round >= warmUp {
				times[i] = append(times[i], time.Since(began).Seconds()*1000)
				found := slices.DeleteFunc(ids, func(id string) bool { return !slices.Contains(nearest, id) })
				results[i].Recall += float64(len(found)) / float64(len(nearest)*rounds)
			}
		}
	}
	for i := range results {
		results[i].Median = slices.Sorted(slices.Values(times[i]))[rounds/2]
	}
	return results, nil
}
