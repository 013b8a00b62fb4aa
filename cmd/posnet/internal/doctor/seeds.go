package doctor

import (
	"cmp"
	"errors"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/pkg/files/textfile"
)

const (
	slowName     = time.Second // nodes look their seeds up repeatedly
	maxAddresses = 16          // of one seed that are asked
)

// seeds is what was found at the entries of --peers, --peer-service, the invitation and the live file.
type seeds struct {
	names   []Finding // of each name that was looked up
	answers []seedAnswer
}

// seedAnswer is the result of trying one address of a seed.
type seedAnswer struct {
	Finding
	id   string     // the peer ID of the other node that is there; "": none, or the node that is examined
	node nodeAnswer // without a Node if only the port for peers was tried
}

// inParallel calls do for all items at the same time, and returns the results in their order.
func inParallel[T, R any](items []T, do func(T) R) []R {
	results := make([]R, len(items))
	var wg sync.WaitGroup
	for i, item := range items {
		wg.Go(func() { results[i] = do(item) })
	}
	wg.Wait()
	return results
}

func (s *subject) findSeeds() (all seeds) {
	texts := slices.Clone(s.cfg.Peers)
	if s.cfg.PeerService != "" {
		texts = append(texts, s.cfg.PeerService)
	}
	if s.cfg.LiveDir != "" {
		live, _ := textfile.Read(filepath.Join(s.cfg.LiveDir, invitation.PeersKey), invitation.MaxBytes) // the node logs what is wrong with it
		texts = append(texts, slices.DeleteFunc(strings.Fields(string(live)), func(text string) bool { return gossip.CheckSeed(text) != nil })...)
	}
	for _, one := range inParallel(texts, s.findSeed) {
		all.names, all.answers = append(all.names, one.names...), append(all.answers, one.answers...)
	}
	return all
}

// findSeed tries all addresses of HOST:APIPORT, or of /PROTOCOL/HOST/tcp/PORT/p2p/ID.
func (s *subject) findSeed(text string) (found seeds) {
	seed, _ := invitation.SplitPeer(text)   // checked by Config.Check
	if seed.ID != "" && s.isSelf(seed.ID) { // an invitation may name the node itself
		return seeds{answers: []seedAnswer{{}}}
	}
	ip, err := netip.ParseAddr(seed.Host)
	ips := []netip.Addr{ip}
	if err != nil {
		began := s.now()
		ips, err = s.lookupNetIP(s.ctx, seed.Network, seed.Host)
		ips = ips[:min(len(ips), maxAddresses)]
		found.names = []Finding{judgeName(seed.Host, ips, s.now().Sub(began), err)}
	}
	found.answers = inParallel(ips, func(ip netip.Addr) seedAnswer {
		at := net.JoinHostPort(ip.Unmap().String(), seed.Port)
		if seed.ID == "" {
			return s.askSeed(at, text == s.cfg.PeerService)
		}
		if err := accepts(s.ctx, at); err != nil {
			return seedAnswer{Finding: fault("ask its owner whether that node runs, and whether this address may reach its port for peers", "%s: %s", at, short(err))}
		}
		return seedAnswer{id: seed.ID}
	})
	if err != nil {
		found.answers = []seedAnswer{{Finding: fault("see the names of seeds", "%s: no address", text)}}
	}
	return found
}

// askSeed asks the API at an address. That of a service leads to the APIs of nodes only: peers connect to the nodes themselves.
func (s *subject) askSeed(at string, service bool) seedAnswer {
	n, err := s.askNode(at)
	switch {
	case isAway(err):
		return seedAnswer{Finding: fault("start that node, or correct --peers; if it runs, allow the port of its API in firewalls and NetworkPolicies", "%s: %s", at, short(err))}
	case err != nil:
		return seedAnswer{Finding: fault("correct the port in --peers: it is that of the API (8050), not that for peers (8010)", "%s is not the API of a node: %s", at, short(err))}
	case s.answersAsSelf(n.Node):
		return seedAnswer{}
	}
	a := seedAnswer{id: n.PeerID, node: n}
	if g := s.genesis().Genesis; g != nil && n.GenesisHash != "" && n.GenesisHash != g.Hash().String() {
		a.Finding = fault("correct --peers, or start this node with the genesis of that chain and another --data-dir",
			"%s is on chain %s (%.8s), this node on %s (%.8s)", at, n.ChainID, n.GenesisHash, g.ChainID, g.Hash())
	} else if !service {
		a.Finding = s.reachPeers(at, n)
	}
	if a.Result == OK && n.Private && !s.cfg.IsPrivate() {
		a.Finding = warn(privacyAdvice, "%s is private, and this node is not", at)
	}
	return a
}

// reachPeers tries the port for peers at the IP of a node's API: where it listens, and where it announces. As for a node, one is enough.
func (s *subject) reachPeers(at string, n nodeAnswer) Finding {
	host, _, _ := net.SplitHostPort(at)
	ports := slices.Compact([]int{n.P2pPort, cmp.Or(n.ListenPort, n.P2pPort)})
	errs := inParallel(ports, func(port int) error { return accepts(s.ctx, net.JoinHostPort(host, strconv.Itoa(port))) })
	if slices.Contains(errs, nil) {
		return Finding{}
	}
	return fault("allow the port for peers, TCP and UDP, in firewalls and NetworkPolicies", "%s: peers at port %d: %s", at, n.P2pPort, short(errs[0]))
}

// others are the answers of other nodes' APIs, by peer ID: a node may have several addresses, and answer behind the service too.
func (s *subject) others() map[string]nodeAnswer {
	all := map[string]nodeAnswer{}
	for _, a := range s.seeds().answers {
		if a.node.Node != nil {
			all[a.id] = a.node
		}
	}
	return all
}

func checkNames(s *subject) Finding {
	if names := s.seeds().names; len(names) > 0 {
		return worst(names)
	}
	return ok("no name to look up")
}

func judgeName(host string, ips []netip.Addr, took time.Duration, err error) Finding {
	took = took.Round(10 * time.Microsecond)
	switch dns, isDNS := errors.AsType[*net.DNSError](err); {
	case isDNS && dns.IsNotFound:
		return fault("correct --peers, or add the name to the DNS server", "%s: no such name", host)
	case err != nil:
		return fault("check that the servers in /etc/resolv.conf answer and, in a cluster, that NetworkPolicies allow port 53", "%s: not found within %s: %v", host, took, err)
	case took >= slowName && !strings.HasSuffix(host, "."):
		return warn("end the name with a dot, so that no search domain of /etc/resolv.conf is tried first", "%s: found after %s", host, took)
	case took >= slowName:
		return warn("the DNS server is slow: look at it", "%s: found after %s", host, took)
	}
	var texts []string
	for _, ip := range ips {
		texts = append(texts, ip.Unmap().String())
	}
	return ok("%s is %s (%s)", host, strings.Join(texts, ", "), took)
}

// checkSeeds checks whether the node finds peers of its chain.
func checkSeeds(s *subject) Finding {
	var all []Finding
	usable := map[string]bool{} // by peer ID
	for _, a := range s.seeds().answers {
		all = append(all, a.Finding)
		if a.Result == OK && a.id != "" {
			usable[a.id] = true
		}
	}
	f, found := worst(all), "found "+cli.Plural(len(usable), "other node")
	switch g := s.genesis().Genesis; {
	case len(all) == 0:
		return ok("none given: this node waits for others to connect")
	case f.Result != OK && len(usable) > 0: // the others are enough to find all nodes
		return warn(f.Do, "%s; %s", f.Found, found)
	case f.Result != OK:
		return f
	case len(usable) > 0:
		return ok("%s", found)
	case g != nil && len(g.Validators) > 1:
		return warn("start the others, or name one of them in --peers", "only this node answers")
	}
	return ok("only this node answers")
}
