package doctor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

// self is what was found of the examined node, if it runs.
type self struct {
	node    *api.Node          // its own answer; nil: it gave none
	client  *client.Client     // of that answer
	other   *api.Node          // the answer of another node at its port
	process int                // id of the one that uses the data directory; 0: none
	metrics map[string]float64 // of the private port, those without labels; nil: none
}

func (s *subject) findSelf() self {
	me := self{process: s.cfg.UsedBy()}
	if s.cfg.APIPort == 0 {
		return me
	}
	answer, err := s.askSelf()
	if err != nil {
		return me
	}
	if !s.answersAsSelf(answer.Node) {
		me.other = answer.Node
		return me
	}
	me.node, me.client = answer.Node, answer.client
	if s.cfg.PrivatePort > 0 {
		me.metrics, _ = cli.Metrics(s.ctx, direct, "http://"+localAddress(s.cfg.PrivateIP, s.cfg.PrivatePort)+"/metrics")
	}
	return me
}

// answersAsSelf reports whether a node has the key in the data directory. One that has stopped may have a temporary peer ID.
func (s *subject) answersAsSelf(n *api.Node) bool {
	return s.isSelf(n.PeerID) || s.isSelf(gossip.IDOf(n.PeerKey).String())
}

// isSelf reports whether a peer ID is that of the key in the data directory. If this user may not read the key, it assumes so.
func (s *subject) isSelf(id string) bool {
	_, file, _ := s.cfg.KeyFiles()
	key, _, err := keys.LoadPrivateFile(file)
	if err != nil {
		return errors.Is(err, fs.ErrPermission)
	}
	return gossip.IDOf(key.Public()).String() == id
}

// localAddress is where this machine can connect to a server that listens on ip.
func localAddress(ip string, port int) string {
	if a, err := netip.ParseAddr(ip); err == nil && a.IsUnspecified() {
		ip = "127.0.0.1" // 0.0.0.0 and :: both mean all addresses
	}
	return net.JoinHostPort(ip, strconv.Itoa(port))
}

func checkNode(s *subject) Finding {
	me := s.self()
	const log = "its log has details (kubectl logs, or its terminal)"
	open := int(me.metrics["posnet_peers_not_private"]) // its warning needs a token
	switch n := me.node; {
	case n != nil && n.State == api.StateStopped:
		return fault("follow its message; docs/troubleshooting.md#nodestopped has the steps", "it no longer signs: %s: %s", n.Reason, n.Message)
	case n != nil && n.Reason == api.ReasonDataDamaged:
		return fault("posnet doctor --repair has the node fetch it again from the others; its keys and sign-state stay", "%s", n.Message)
	case n != nil && n.Reason == api.ReasonWrongAccountKey:
		return fault(wrongAccountKeyAdvice, "%s", n.Message)
	case n != nil && slices.ContainsFunc(n.Warnings, ignoresPrivatePeers):
		return warn(privacyAdvice, "it runs without blocks, and takes none from its private peers")
	case n != nil && n.Reason == api.ReasonAwaitingChain:
		return warn("connect it to a node that has the chain, or bring back its original data directory; keep --chain-begun",
			"it runs: %s: %s", n.Reason, n.Message)
	case n != nil && n.Reason == api.ReasonRecovering:
		return warn("see the line about the recovery", "it runs, height %d: %s", n.Height, n.Reason)
	case n != nil && n.Reason != "":
		return warn(log, "it runs, height %d: %s: %s", n.Height, n.Reason, n.Message)
	case n != nil && len(n.Warnings) > 0:
		return warn(log, "it runs, height %d: %s", n.Height, n.Warnings[0].Message)
	case n != nil && open > 0:
		return warn("posnet query peers names them: ask their owners to set --private-chain or spec.private",
			"it runs, height %d: anyone can copy the chain from %s", n.Height, cli.Plural(open, "peer"))
	case n != nil && n.State != api.StateRunning:
		return ok("it runs, height %d: %s %s", n.Height, n.State, n.Message)
	case n != nil:
		return ok("it runs, height %d, version %s", n.Height, n.Version)
	case me.process != 0:
		return warn("unless it has just started, it hangs or has other flags than this command; "+log,
			"process %d uses %s and does not answer at port %d", me.process, s.cfg.DataDir, s.cfg.APIPort)
	}
	return ok("none runs with %s", s.cfg.DataDir)
}

// privacyAdvice is for an open node with private peers.
const privacyAdvice = "set --private-chain (spec.private: true), or --private-chain=false (spec.private: false) " +
	"if this node may serve the chain to anyone"

func ignoresPrivatePeers(w api.Warning) bool { return w.Reason == api.WarningPeersArePrivate }

// repair has the node replace its damaged data, if another node has the chain.
func (s *subject) repair() error {
	me := s.self().node
	if me == nil || me.Reason != api.ReasonDataDamaged {
		return errors.New("nothing to repair: no node in a pod answers here and reports " + api.ReasonDataDamaged)
	}
	for _, n := range s.others() {
		if n.GenesisHash == me.GenesisHash && n.Height > 0 {
			return s.cfg.RequestRepair()
		}
	}
	return errors.New("nothing was changed: no other node of this chain answers, and this one may have the only copy; start the others first")
}

// port is a port that the node listens on.
type port struct {
	name, flag, ip string
	number         int
	udp            bool
}

func checkPorts(s *subject) Finding {
	me, look, state := s.self(), portIsFree, "free"
	if me.node != nil || me.process != 0 { // the node uses its ports, or is about to
		look, state = portAnswers, "answered by the node"
	}
	var names []string
	var found []Finding
	for _, p := range []port{
		{"API", "--api-port", s.cfg.IP, s.cfg.APIPort, false},
		{"peers", "--node-port", s.cfg.IP, s.cfg.PeerPort, true},
		{"metrics", "--private-port", s.cfg.PrivateIP, s.cfg.PrivatePort, false},
	} {
		switch {
		case p.number <= 0: // a free one, or none
			continue
		case me.other != nil && p.flag == "--api-port":
			found = append(found, fault("stop that node, or choose another --api-port", "port %d belongs to another node, %s", p.number, me.other.Address))
		default:
			found = append(found, look(s.ctx, p))
		}
		names = append(names, fmt.Sprintf("%s %d", p.name, p.number))
	}
	if f := worst(found); f.Result != OK {
		return f
	}
	if len(names) == 0 {
		return ok("the node takes free ones")
	}
	return ok("%s: %s", strings.Join(names, ", "), state)
}

func portAnswers(ctx context.Context, p port) Finding {
	if err := accepts(ctx, localAddress(p.ip, p.number)); err != nil {
		return fault("give this command the flags of the node; if they are the same, the node is starting or hangs: see its log", "%s at port %d: %s", p.name, p.number, short(err))
	}
	return Finding{}
}

// portIsFree tries to listen on a port.
func portIsFree(ctx context.Context, p port) Finding {
	var lc net.ListenConfig
	address := net.JoinHostPort(p.ip, strconv.Itoa(p.number))
	l, err := lc.Listen(ctx, "tcp", address)
	if err == nil {
		err = l.Close()
	}
	if p.udp && err == nil {
		var u net.PacketConn
		u, err = lc.ListenPacket(ctx, "udp", address)
		if err == nil {
			err = u.Close()
		}
	}
	do := "choose another " + p.flag
	switch {
	case err == nil:
		return Finding{}
	case errors.Is(err, syscall.EADDRINUSE):
		do = "stop the program that has it (ss -lntup names it), or " + do
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		do = "give an address that this machine has, or 0.0.0.0 for all"
	case errors.Is(err, fs.ErrPermission):
		do += ", above 1023"
	}
	return fault(do, "%s at %s: %s", p.name, address, short(err))
}

// checkAddresses checks whether peers can reach the node over each family of addresses that the machine has.
func checkAddresses(s *subject) Finding {
	listens, _ := netip.ParseAddr(s.cfg.IP) // checked by Config.Check
	switch {
	case listens.IsLoopback():
		return ok("%s: only nodes on this machine reach this one", listens)
	case !listens.IsUnspecified():
		return ok("%s", listens)
	}
	all, err := s.addresses()
	if err != nil {
		return warn("", "%v", err)
	}
	if len(all) == 0 {
		return warn("connect it to a network", "this machine has none: only nodes on it reach this one")
	}
	var tried []Finding
	var families []string
	for _, is4 := range []bool{true, false} {
		if i := slices.IndexFunc(all, func(a netip.Addr) bool { return a.Is4() == is4 }); i >= 0 { // one address per family is enough
			families, tried = append(families, all[i].String()), append(tried, s.reaches(all[i]))
		}
	}
	f := worst(tried)
	if f.Result == OK {
		return ok("%s", strings.Join(families, ", "))
	}
	if slices.Contains(tried, Finding{}) {
		f.Result = Warning // the other family works
	}
	return f
}

const doOpen = "allow the ports of the node in the firewall of this machine"

// reaches tries the ports of a running node under one address of the machine.
func (s *subject) reaches(a netip.Addr) Finding {
	me := s.self()
	if me.node == nil {
		return Finding{}
	}
	peers := me.node.P2pPort
	if me.node.ListenPort != 0 || s.cfg.Announce != "" { // the other one may be an announced port
		peers = cmp.Or(me.node.ListenPort, s.cfg.PeerPort)
	}
	for _, port := range []int{s.cfg.APIPort, peers} {
		if port == 0 {
			continue // a free one
		}
		at := net.JoinHostPort(a.String(), strconv.Itoa(port))
		if err := accepts(s.ctx, at); err != nil {
			return fault(doOpen, "%s: %s", at, short(err))
		}
	}
	return Finding{}
}
