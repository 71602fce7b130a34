package brake

import "time"

// The cost of a write is the most bytes that it takes while its request runs. All that is in the database counts twice,
// because it is in the WAL too. The comments have what Chroma 1.5.9 and VecturaDB were measured to take.
const (
	// copies of a row that its cost includes.
	copies = 2
	// perEntry is for the rows that each entry of the log has, and for its links in the index. A row that describes a
	// collection, a database or a tenant costs the same.
	perEntry = 1000
	// perVectorByte is for the log, the WAL and the index.
	perVectorByte = 3
	// perTextByte is for the log, two tables and an SQL index, where a text of 2,100 bytes takes a page in each. No text takes much
	// more with the full-text index.
	perTextByte = 20

	// perKey of the metadata is for the schema of the collection, which lists each new key. A known key does not take
	// that space, but a trigger cannot tell them apart.
	perKey = 160
	// perRow of the metadata, beside its key and its value. Each element of a list, and each dimension of a sparse
	// vector, is a row with the whole key. A row with a key of 5 bytes takes 128 bytes, and with 100 bytes it takes 765.
	perRow = 120
	// perRowByte is for a byte of such a key or value, which is in a table and in two SQL indexes.
	perRowByte = 8
	// An SQL index gives a row of more than 1,000 bytes a page of its own. With a longKey, even a short value can cause
	// that, so each row costs perLongRow more: one page in each of the two SQL indexes, and both in the WAL.
	longKey, perLongRow = 500, copies * 2 * page
)

// The files of a vector index.
const (
	// newIndexElements is the number of vectors that a new index has room for.
	newIndexElements = 100
	// perDimension of a vector.
	perDimension = 4
	// perElement is for the label and the links of a vector with usualNeighbors, and perNeighbor for each further one.
	perElement, usualNeighbors, perNeighbor = 250, 16, 8
	// perIDByte is 3 because the files have each ID three times.
	perIDByte = 3
)

// The space of a volume.
const (
	// Additions leave one of reserveParts of the volume free, and at most largestReserve.
	reserveParts, largestReserve = 10, 4 << 30
	// The margin is one of marginParts of the reserve. The budget reaches that far into the reserve. Otherwise the last
	// batch of a client would be refused while the agent still sees room, and nobody would report a full volume.
	marginParts = 2
	// A full volume has room again with one of recoveryParts of the margin, so that it does not change back at once.
	recoveryParts = 2
	// One of indexParts of a cost stays outside the database for good: the vector in its index.
	indexParts = 3
	// outsidePart of a cost is outside the database while its request runs: the vector in the WAL and in its index.
	outsidePart = 2.0 / 3
	// A volume gets the brake with less room than nearEnd, and loses it with more than farFromEnd. No client writes
	// nearEnd between two looks of the agent.
	nearEnd, farFromEnd = 2 << 30, 4 << 30
)

// The WAL. A request writes each page that it changes into the WAL.
const (
	// page of the database.
	page = 4096
	// rewriteGrowth is what changing all records writes, as a multiple of their tables. Even a deletion first enlarges
	// the full-text index.
	rewriteGrowth = 1.3
	// dropGrowth is what deleting a collection writes at most, as a multiple of its part of the tables. It shares pages
	// with other collections. It never writes more than all tables.
	dropGrowth = 1.6
	// If a rewrite fits into safePart of the free space, a request may change any number of records.
	safePart = 0.8
	// Otherwise requestsAtOnce must fit, because a second request can begin before the Guard has seen the first.
	requestsAtOnce = 2
	// pagesOfRecord are those that a record changes in SQL indexes, beside one for each row of its metadata.
	pagesOfRecord = 2
	// scatteredPart of the lists is the SQL index of their values, where each element can be on another page.
	scatteredPart = 0.5
	// On a full volume, the WAL may take one of walParts of what is left.
	walParts = 3
	// leastShare of the WAL. With less, each write of the agent would make requests wait.
	leastShare = 256 << 10
	// A Guard looks at the size of the WAL between these intervals.
	shortestInterval, longestInterval = 10 * time.Millisecond, 250 * time.Millisecond
	// tight is the space below which the interval gets shorter. Chroma needs a few seconds to write that much.
	tight = 256 << 20
)

// Each write beside the server makes its requests wait, so a stored budget stays while it is close to the planned one.
const (
	// lease is how long a budget counts. It ends by itself, so that an agent that does not run stops no writes. The
	// agent renews it when less than leastLease is left.
	lease, leastLease = 10 * time.Minute, 5 * time.Minute
	// The stored bytes may be as little as leastBytes of the planned ones. They may exceed them by mostExcess of the
	// margin.
	leastBytes, mostExcess = 0.75, 0.5
	// The stored batch may be between these multiples of the planned one.
	leastBatch, mostBatch = 0.5, 1.125
)

// The samples from which the agent estimates the tables.
const (
	// Each sample is spread evenly over its table.
	sampledEntries, sampledRows = 200, 32
	// mostCounted rows of lists. Counting more would delay the next budget.
	mostCounted = 200_000
)
