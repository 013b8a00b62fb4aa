package devnet

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/spf13/pflag"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/genesis"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
)

// devnetBalance is the opening balance of the faucet, and of the treasury.
const devnetBalance = 1_000_000 * chain.UnitsPerPOS

// check refuses settings that cannot work before anything is written.
func (d *devnet) check() error {
	if d.nodes < 1 || d.nodes > maxDevnet {
		return fmt.Errorf("--nodes %d: from 1 to %d", d.nodes, maxDevnet)
	}
	if d.ip != "127.0.0.1" && d.ip != "0.0.0.0" {
		return fmt.Errorf("--ip %s: must be 127.0.0.1 or 0.0.0.0, because the nodes connect to each other on loopback", d.ip)
	}
	upgrade, err := node.ParseUpgrade(d.upgrade)
	if err != nil {
		return fmt.Errorf("--upgrade: %w", err)
	}
	if d.exists() {
		return errors.Join(d.checkExisting(), d.checkPorts(max(1, countNodes(d.data))))
	}
	if upgrade.Height > 1 {
		return fmt.Errorf("--upgrade %s: a new network has protocol version %d from its first block: leave the flag out",
			d.upgrade, chain.HeaderVersion)
	}
	most := (chain.MaxSupply - 2*devnetBalance) / uint64(d.nodes)
	if d.stake == 0 || d.stake > most {
		return fmt.Errorf("--stake %s: from %s to %s POS for each of %s; without stake no node could forge a block",
			chain.FormatPOS(d.stake), chain.FormatPOS(1), chain.FormatPOS(most), cli.Plural(d.nodes, "node"))
	}
	if err := genesis.CheckParamFlags(d.flags, &d.rules); err != nil {
		return err
	}
	if err := d.checkDemo(&d.rules, true); err != nil {
		return err
	}
	return d.checkPorts(d.nodes)
}

// exists reports whether --data has a network.
func (d *devnet) exists() bool {
	_, err := os.Stat(filepath.Join(d.data, "genesis.json"))
	return d.data != "" && err == nil
}

// checkExisting refuses flags that contradict an existing network, whose nodes and rules are fixed by its genesis.
func (d *devnet) checkExisting() error {
	g, err := genesis.Read(filepath.Join(d.data, "genesis.json"))
	if err != nil {
		return err
	}
	nodes := countNodes(d.data)
	var stakes []uint64
	for _, bond := range g.Bonds {
		stakes = append(stakes, bond.Amount)
	}
	is := map[string]string{"nodes": strconv.Itoa(nodes)}
	if len(stakes) > 0 {
		is["stake"] = chain.FormatPOS(slices.Max(stakes))
		is["seed-roles"] = strconv.FormatBool(len(stakes) < nodes || slices.Min(stakes) < slices.Max(stakes))
	}
	rules := pflag.NewFlagSet("", pflag.ContinueOnError)
	genesis.AddParamFlags(rules, &g.Params)
	rules.VisitAll(func(f *pflag.Flag) { is[f.Name] = f.Value.String() })
	initial := cmp.Or(initialProtocol(d.data), g.Params.Version())
	is["protocol"] = strconv.FormatUint(initial, 10)
	if asked, _ := d.flags.GetUint64("protocol"); asked == chain.Version3 && initial > asked {
		delete(is, "protocol") // the command that made the network works again
	}
	all := []error{d.checkDemo(&g.Params, beganWithAssets(d.data))}
	d.flags.Visit(func(f *pflag.Flag) {
		if has, fixed := is[f.Name]; fixed && has != f.Value.String() {
			all = append(all, fmt.Errorf("--%s %s: the network that is kept in %s has %s, which stays; leave the flag out, or name another --data",
				f.Name, f.Value, d.data, has))
		}
	})
	return errors.Join(all...)
}

// checkPorts refuses invalid ports and overlapping ranges.
func (d *devnet) checkPorts(nodes int) error {
	type ports struct {
		flag  string
		first int
	}
	all := []ports{{"--api-port", d.apiPort}, {"--node-port", d.peerPort}, {"--private-port", d.privatePort}}
	if d.debugPort != 0 {
		all = append(all, ports{"--debug-port", d.debugPort})
	}
	last := func(p ports) int { return p.first + nodes - 1 }
	isOfDesk := func(p ports) bool { return p.first <= d.deskPort && d.deskPort <= last(p) }
	if d.demo && (d.deskPort < 1 || d.deskPort > 65535 || slices.ContainsFunc(all, isOfDesk)) {
		return fmt.Errorf("--desk-port %d: give one from 1 to 65535 that no node uses", d.deskPort)
	}
	for i, p := range all {
		if p.first < 1 || last(p) > 65535 {
			return fmt.Errorf("%s %d: each of %s takes one port, from this one on: give 1 to %d", p.flag, p.first, cli.Plural(nodes, "node"), 65536-nodes)
		}
		for _, q := range all[:i] {
			if p.first <= last(q) && q.first <= last(p) {
				return fmt.Errorf("%s %d and %s %d overlap: %s would use ports %d to %d and %d to %d; choose first ports that are %d apart or more",
					q.flag, q.first, p.flag, p.first, cli.Plural(nodes, "node"), q.first, last(q), p.first, last(p), nodes)
			}
		}
	}
	return nil
}

// countNodes is the number of nodes of an existing network.
func countNodes(dir string) (n int) {
	for ; n < maxDevnet; n++ {
		if _, err := os.Stat(filepath.Join(dir, "n"+strconv.Itoa(n))); err != nil {
			break
		}
	}
	return n
}
