package gossip

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip/internal/address"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	identityTimeout  = 2 * time.Second
	maxIdentityBytes = 64 << 10
	maxIdentityIPs   = 8
	maxPeerIDChars   = 128 // those of Ed25519 keys have 52
)

// identity is what GET /api/v1/node reports: a claim, until a handshake proves the peer id.
type identity struct {
	id         PeerID
	port       int          // for peers
	listenPort int          // where that is not the port that it announces; else 0
	ips        []netip.Addr // may be empty
	starting   bool         // it may not listen yet
	private    bool         // it accepts only members and guests
	recovery   chain.Hash   // the fingerprint of the one that it has adopted, or zero
	address    string       // of its validator
	pod        Pod
}

// seedClient asks seeds, which may be behind a proxy that redirects. serviceClient asks the service, which is the nodes themselves. Each request
// opens a connection, so that another node behind the service may answer it.
var (
	seedClient    = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	serviceClient = &http.Client{
		Transport:     seedClient.Transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
)

// identify gets the identity of the node at addr, which is host:apiPort.
func (d *discovery) identify(ctx context.Context, client *http.Client, addr string) (identity, error) {
	ctx, cancel := withTimeoutAfterLookup(ctx, identityTimeout)
	defer cancel()

	// The comparison of clocks must not count the time of a slow lookup.
	sent := time.Now()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent = time.Now() }})

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/api/v1/node", nil)
	if err != nil {
		return identity{}, fmt.Errorf("identify node: %w", err)
	}
	// The dot at the end of a fully qualified name is for the DNS; proxies may not know a Host with it.
	req.Host = net.JoinHostPort(strings.TrimSuffix(req.URL.Hostname(), "."), req.URL.Port())
	resp, err := client.Do(req)
	answered := time.Now()
	if err != nil {
		return identity{}, fmt.Errorf("identify node: %w", err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return identity{}, wrongNode(fmt.Sprintf("answers with status %d, and not as the API of a node does: check the port (8050 by default)", resp.StatusCode))
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxIdentityBytes+1))
	if err != nil || len(body) > maxIdentityBytes {
		return identity{}, fmt.Errorf("identify node: an answer of %d bytes or more, %v", len(body), err)
	}
	who, err := readIdentity(body, d.genesis)
	if err != nil || who.id == d.self {
		return who, err
	}

	d.pods.add(who.address, who.pod)
	d.clocks.compare(who.id, addr, resp.Header, sent, answered)
	if who.recovery != d.recovery && !who.starting { // a node that starts may not have read its recovery yet
		return who, d.reportRecovery(who.id, &OtherRecovery{Node: addr, Theirs: who.recovery, Ours: d.recovery})
	}
	return who, nil
}

// readIdentity decodes an answer, and refuses those of other networks.
func readIdentity(body []byte, genesis chain.Hash) (identity, error) {
	if err := chain.CheckJSON(body); err != nil {
		return identity{}, fmt.Errorf("identify node: %w", err)
	}
	var node struct {
		GenesisHash string   `json:"genesisHash"`
		State       string   `json:"state"`
		PeerID      string   `json:"peerID"`
		P2PPort     int      `json:"p2pPort"`
		ListenPort  int      `json:"listenPort"`
		Addresses   []string `json:"addresses"`
		Private     bool     `json:"private"`
		Address     string   `json:"address"`
		NetworkUID  string   `json:"networkUID"`
		Ordinal     uint64   `json:"ordinal"`
		Recovery    struct {
			Fingerprint chain.Hash `json:"fingerprint"`
		} `json:"recovery"`
	}
	if err := json.Unmarshal(body, &node); err != nil {
		return identity{}, fmt.Errorf("identify node: %w", err)
	}
	if len(node.PeerID) > maxPeerIDChars { // reading base 58 takes time that grows with its square
		return identity{}, fmt.Errorf("identify node: it reports a peer id of %d characters", len(node.PeerID))
	}
	id, err := peer.Decode(node.PeerID)
	switch {
	case node.GenesisHash == "":
		return identity{}, wrongNode("has no genesis yet")
	case node.GenesisHash != genesis.String():
		return identity{}, wrongNode(fmt.Sprintf("is on chain %.8s, this is %.8s", node.GenesisHash, genesis))
	case err != nil:
		return identity{}, fmt.Errorf("identify node: it reports no valid peer id: %w", err)
	case node.P2PPort < 1 || node.P2PPort > 65535:
		return identity{}, fmt.Errorf("identify node: it reports peer port %d", node.P2PPort)
	}
	out := identity{id: id, port: node.P2PPort, starting: node.State == api.StateStarting, private: node.Private}
	out.address, out.pod = node.Address, Pod{NetworkUID: node.NetworkUID, Ordinal: node.Ordinal}
	out.recovery = node.Recovery.Fingerprint
	if node.ListenPort > 0 && node.ListenPort <= 65535 && node.ListenPort != node.P2PPort {
		out.listenPort = node.ListenPort
	}
	for _, a := range node.Addresses[:min(len(node.Addresses), maxIdentityIPs)] {
		if ip, err := netip.ParseAddr(a); err == nil {
			out.ips = append(out.ips, ip.Unmap().WithZone(""))
		}
	}
	return out, nil
}

// addrs are the reported addresses that can be dialled.
func (i identity) addrs(local bool) []ma.Multiaddr {
	var out []ma.Multiaddr
	for _, ip := range i.ips {
		if address.Dialable(address.TCP(ip, i.port), local) {
			out = append(out, i.addrsAt(ip)...)
		}
	}
	return out
}

// addrsAt are the node's ports at an IP. Neighbours reach it at the one where it listens, others at the one that it announces.
func (i identity) addrsAt(ip netip.Addr) []ma.Multiaddr {
	out := []ma.Multiaddr{address.TCP(ip, i.port)}
	if !i.starting { // TCP would be refused and QUIC would wait, so the connection would stay on the costlier one: see tcpFirst
		out = append(out, address.QUIC(ip, i.port))
	}
	if i.listenPort != 0 {
		out = append(out, address.TCP(ip, i.listenPort))
	}
	return out
}
