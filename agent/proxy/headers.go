package proxy

import "slices"

const (
	// largestHeaders of an HTTP/1 request, with its path. Chroma accepts about 450 KB.
	largestHeaders = 1 << 20
	// costOfByte and costOfLine are the memory that Go needs to parse headers. Short lines cost far more than their text.
	costOfByte, costOfLine = 3, 150
	// freeHeaderCost of each connection is enough for about 20 KB.
	freeHeaderCost = 64 << 10
	// sharedHeaderCost is what all requests can take beyond that.
	sharedHeaderCost = 32 << 20
)

// reserve shared memory for the headers on a connection, instead of its earlier amount. To make room, it closes the oldest other
// connections that have large headers and no token.
func (c *connections) reserve(connection *clientConnection, cost int64) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.release(connection)
	if cost == 0 {
		return true
	}
	for c.reservedSum+cost > sharedHeaderCost {
		oldest := slices.IndexFunc(c.unauthenticated, func(o opened) bool { return c.reserved[o.clientConnection] > 0 })
		if oldest < 0 {
			return false
		}
		other := c.unauthenticated[oldest].clientConnection
		c.release(other)
		other.abort()
	}
	c.reserved[connection] = cost
	c.reservedSum += cost
	return true
}

func (c *connections) release(connection *clientConnection) {
	c.reservedSum -= c.reserved[connection]
	delete(c.reserved, connection)
}
