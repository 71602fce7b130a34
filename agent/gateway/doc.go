// Package gateway holds the requests of clients while the server restarts, and sends them when it is back. It never repeats a write that the
// server may have got.
//
// A gateway becomes ready when it has reached the server once. So a Pod that cannot reach the server takes no clients from a working Pod.
// If the server is away and no Pod of the gateway is ready, the function sets publishNotReadyAddresses on demo-rw, so that new Pods hold
// requests too.
//
// # No write is sent twice
//
// A stopping server closes its idle connections, and a request can be on its way then. So the gateway sends the headers of a write with
// Expect: 100-continue, and the body only when the server asks for it. From then on, the server finishes the write before it stops. If the
// connection ends earlier, the server has nothing to write, and the gateway holds the request.
//
// # A read that may have crashed the server is not sent again
//
// If a stopping server closes a connection with an unread request, its kernel sends a reset. So a connection that ends without an answer,
// and without a reset within a second, shows that the server had read the request and did not stop gracefully. Nothing shows which of its
// requests was the cause, so each read of records gets 502. The proxy notices this, and tells the gateway in a header. The gateway looks
// for it itself only if the heartbeat shows that the server has no proxy. A 100 Continue would be a simpler receipt, but costs each search
// a round trip. Sent together with the body, it even costs 40 ms, because Chroma uses Nagle's algorithm.
//
// The deletion of a collection or a database has no body, so the gateway first reads the ID. It repeats the deletion only if the next
// server still has that ID. reset and unknown routes have no such proof, so a restart at the same moment gives 502.
//
// A node can route a new connection to a deleted Pod. If both ends of a TLS connection close at once, Linux can miss the reset, and tracks
// the connection for five more minutes. A new connection from the same port then fails with "no route to host".
//
// # A lost node
//
// A node without power or network sends no reset. A living node acknowledges packets however slow its server is, so the gateway asks Linux
// when the last acknowledgement came. After 15 s without one, it resets the connection. A write whose body has left gets 502, and other
// requests wait for the next server.
//
// If the server has stopped reading, Linux probes it less and less often. So the gateway gives up on any server that reads nothing for 70
// s. If DNS does not answer for 2 s, the gateway uses the server's last address.
//
// # Replicas on one node
//
// The Pods of the gateway, of the function, and of distributed Chroma with the profile prefer different nodes and zones. Nodes have a
// topologySpreadConstraint. Zones have a preferred podAntiAffinity: with two constraints, the scheduler would ignore both for nodes
// without a zone.
//
// Kubernetes moves no Pod back after a drain, so kubectl chroma check warns if all replicas share a node while another node fits. It does
// not know how full that node is.
package gateway
