package gateway

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/net/dns/dnsmessage"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const (
	serviceIP, oldIP, newIP, dnsIP = "127.0.1.1", "127.0.1.2", "127.0.1.3", "127.0.1.4"
	// statedTime is that of the limits of GatewayAvailable.
	statedTime = 20 * time.Second
	// beyondBuffers is the size of a body that does not fit into the buffers of a connection.
	beyondBuffers = 32 << 20
)

// TestDroppedPackets runs each case in a process with its own network. The cases mostly wait, so all run at once.
func TestDroppedPackets(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	cases := map[string]func(*network){
		"PowerLoss": losesPower, "Upload": losesUpload, "SmallWrite": losesSmallWrite, "Deletion": losesDeletion,
		"IdleConnections": losesIdleConnections, "ShortCut": survivesShortCut, "SlowServer": awaitsSlowServer,
		"DNS": losesDNS,
	}
	const inside = "TEST_IN_OWN_NETWORK"
	if name := os.Getenv(inside); name != "" {
		cases[name](newNetwork(t))
		return
	}
	trial := exec.CommandContext(t.Context(), "unshare", "--net", "sh", "-c", "ip link && iptables -w -t nat -S")
	if output, err := trial.CombinedOutput(); err != nil {
		skip.CannotRunf(t, "needs root, and the programs ip and iptables: %v: %s", err, output)
	}
	var running sync.WaitGroup
	for name := range cases {
		test := exec.CommandContext(t.Context(), "unshare", "--net", os.Args[0],
			"-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=2m")
		test.Env = append(os.Environ(), inside+"="+name)
		running.Go(func() {
			t.Run(name, func(t *testing.T) {
				output, err := test.CombinedOutput()
				if t.Logf("%s", output); err != nil {
					t.Error(err)
				}
			})
		})
	}
	running.Wait()
}

// losesPower while writes take all places at the server.
func losesPower(n *network) {
	var writes []<-chan int
	query := n.begin("POST", "/query?stop=answer", 2)
	for range mostToServer - 1 {
		writes = append(writes, n.begin("POST", "/add?stop=answer", 2))
	}
	n.awaitStopped(mostToServer)
	n.cut(oldIP)
	held := n.begin("POST", "/add", 2)
	n.route(newIP)
	n.want(http.StatusBadGateway, statedTime, writes...)
	n.want(http.StatusOK, time.Second, query, held)
	n.wantWrites(mostToServer-1, 1)
}

func losesUpload(n *network) {
	write := n.begin("POST", "/add?stop=body", beyondBuffers)
	n.awaitStopped(1)
	n.cut(oldIP)
	n.want(http.StatusBadGateway, statedTime, write)
	held := n.begin("POST", "/add", 2)
	time.Sleep(2 * longestDial) // All probes hang.
	n.route(newIP)
	n.want(http.StatusOK, 2*time.Second, held)
	n.wantWrites(0, 1)
}

// losesSmallWrite, whose whole body is in the kernel. It must not arrive after the client has looked for its effect.
func losesSmallWrite(n *network) {
	n.run("iptables -w -A INPUT -d " + oldIP + " -m length --length 1000: -j DROP")
	n.want(http.StatusBadGateway, statedTime, n.begin("POST", "/add", 1200))
	n.reconnect()
	time.Sleep(15 * time.Second) // Linux would send the body again about 27 s after the first time.
	n.wantWrites(0, 0)
}

// losesDeletion at a server that returns, and is still deleting.
func losesDeletion(n *network) {
	deletion := n.begin("DELETE", "?stop=answer", 0)
	n.awaitStopped(1)
	n.cut(oldIP)
	time.Sleep(statedTime - time.Second)
	n.reconnect()
	n.want(http.StatusBadGateway, time.Second, deletion)
	n.want(http.StatusOK, 2*time.Second, n.begin("GET", "", 0))
	n.wantWrites(1, 0)
}

func losesIdleConnections(n *network) {
	first, second := n.begin("POST", "/query?stop=answer", 2), n.begin("POST", "/query?stop=answer", 2)
	n.awaitStopped(2)
	close(n.resume)
	n.want(http.StatusOK, statedTime, first, second)
	n.cut(oldIP)
	n.route(newIP) // No probe fails.
	n.want(http.StatusOK, statedTime, n.begin("POST", "/add", 2), n.begin("POST", "/query", 2))
	n.wantWrites(0, 1)
}

func survivesShortCut(n *network) {
	write := n.begin("POST", "/add?stop=answer", 2)
	n.awaitStopped(1)
	n.cut(oldIP)
	close(n.resume)
	time.Sleep(8 * time.Second)
	n.reconnect()
	n.want(http.StatusOK, statedTime, write)
	n.wantWrites(1, 0)
}

func awaitsSlowServer(n *network) {
	unread, unanswered := n.begin("POST", "/add?stop=body", beyondBuffers), n.begin("POST", "/add?stop=answer", 2)
	n.awaitStopped(2)
	time.Sleep(47 * time.Second) // From 27 s to 54 s, Linux does not probe a closed window.
	close(n.resume)
	n.want(http.StatusOK, statedTime, unread, unanswered)
	n.wantWrites(2, 0)
}

// losesDNS together with the server.
func losesDNS(n *network) {
	n.cut(dnsIP)
	n.cut(oldIP)
	held := n.begin("POST", "/add", 2)
	n.await("chroma_gateway_held_requests 1")
	n.route(newIP)
	n.want(http.StatusOK, 10*time.Second, held)
	n.wantWrites(0, 1)
}

// A network has a gateway, DNS, and a Service that leads to the old or the new server.
type network struct {
	started

	// The old server stops where the parameter "stop" says, until resume is closed.
	stopped, resume chan struct{}
	// The writes that have arrived completely.
	oldWrites, newWrites atomic.Int64
}

func newNetwork(t *testing.T) *network {
	t.Helper()
	n := &network{t: t, stopped: make(chan struct{}, mostToServer), resume: make(chan struct{})}
	n.run("ip link set lo up")
	n.route(oldIP)
	n.serve(oldIP, &n.oldWrites)
	n.serve(newIP, &n.newWrites)
	n.serveDNS()
	n.started = start(t, "server.test.:8000", time.Minute)
	n.await("chroma_gateway_server_up 1")
	return n
}

func (n *network) serve(ip string, writes *atomic.Int64) {
	go http.Serve(listen(n.t, ip+":8000"), http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		stopBefore := func(step string) {
			if ip == oldIP && request.Method != http.MethodGet && request.URL.Query().Get("stop") == step {
				n.stopped <- struct{}{}
				<-n.resume
			}
		}
		io.CopyN(io.Discard, request.Body, 1)
		stopBefore("body")
		_, err := io.Copy(io.Discard, request.Body)
		if err == nil && request.Method != http.MethodGet && proxy.EffectOf(request) != proxy.Reads {
			writes.Add(1)
		}
		stopBefore("answer")
		io.WriteString(response, `{"id":"a"}`)
	}))
}

func (n *network) serveDNS() {
	socket, err := (&net.ListenConfig{}).ListenPacket(n.t.Context(), "udp", dnsIP+":53")
	if err != nil {
		n.t.Fatal(err)
	}
	net.DefaultResolver.PreferGo = true
	net.DefaultResolver.Dial = func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "udp", dnsIP+":53")
	}
	go func() {
		for packet := make([]byte, 1500); ; {
			var message dnsmessage.Message
			size, from, err := socket.ReadFrom(packet)
			if err != nil || message.Unpack(packet[:size]) != nil {
				return
			}
			message.Response, message.Authoritative = true, true
			if question := message.Questions[0]; question.Type == dnsmessage.TypeA {
				message.Answers = []dnsmessage.Resource{{
					Header: dnsmessage.ResourceHeader{Name: question.Name, Class: question.Class},
					Body:   &dnsmessage.AResource{A: [4]byte(net.ParseIP(serviceIP).To4())},
				}}
			}
			packed, _ := message.Pack()
			socket.WriteTo(packed, from)
		}
	}()
}

func (n *network) run(command string) {
	n.t.Helper()
	if output, err := exec.CommandContext(n.t.Context(), "sh", "-c", command).CombinedOutput(); err != nil {
		n.t.Fatalf("%s: %v: %s", command, err, output)
	}
}

// route new connections of the Service to a server, as kube-proxy does.
func (n *network) route(ip string) {
	n.run("iptables -w -t nat -I OUTPUT -d " + serviceIP + " -j DNAT --to-destination " + ip)
}

// cut drops the packets of both directions when they arrive, so that the sender gets no error.
func (n *network) cut(ip string) {
	n.run("iptables -w -A INPUT -m conntrack --ctreplsrc " + ip + " -j DROP")
}

func (n *network) reconnect() { n.run("iptables -w -F INPUT") }

func (n *network) awaitStopped(requests int) {
	for range requests {
		<-n.stopped
	}
}

// begin a request, and return a channel for its status.
func (n *network) begin(method, path string, size int) <-chan int {
	status, body := make(chan int, 1), strings.NewReader(strings.Repeat(" ", size))
	go func() { status <- n.send(n.t.Context(), "valid", method, collection+path, body).Status }()
	return status
}

func (n *network) want(status int, within time.Duration, requests ...<-chan int) {
	n.t.Helper()
	began, timeout := time.Now(), time.After(within)
	for _, request := range requests {
		select {
		case got := <-request:
			if got != status {
				n.t.Fatalf("want %d, got %d", status, got)
			}
		case <-timeout:
			n.t.Fatalf("want %d within %s, got no answer", status, within)
		}
	}
	n.t.Logf("%d after %s", status, time.Since(began))
}

func (n *network) wantWrites(atOld, atNew int64) {
	n.t.Helper()
	if diff := cmp.Diff([]int64{atOld, atNew}, []int64{n.oldWrites.Load(), n.newWrites.Load()}); diff != "" {
		n.t.Errorf("writes at the old and the new server: -want, +got:\n%s", diff)
	}
}
