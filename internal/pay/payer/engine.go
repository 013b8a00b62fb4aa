package payer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/pay/outbox"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// Config is what all orders of an engine share.
type Config struct {
	Nodes  *client.Client
	Outbox Outbox
	// Timeout is the time limit that callers give a call, through its context. The engine quotes it in error messages,
	// and applies it itself only to each step of a call that checks many payments, such as [Engine.FindLost].
	Timeout time.Duration
	// LastChain is the genesis hash that the first node of Nodes reported in an earlier run; zero if it is unknown. If
	// that node is down, it keeps a failover from moving a payment to another chain.
	LastChain chain.Hash
	// IssuerOf, if set, returns the issuer of an asset, which the caller may have read already. Calls may be concurrent.
	IssuerOf func(ctx context.Context, asset chain.AssetID) (chain.Address, error)
	// Reached, if set, receives the height of each transaction that is found final. Calls may be concurrent.
	Reached func(genesis chain.Hash, height uint64)
}

// Engine pays on one chain. It is safe for concurrent use, also with other processes that share its outbox.
type Engine struct {
	config   Config
	genesis  chain.Hash
	box      *outbox.Box // nil if there is no place for an outbox, as in some containers
	boxErr   error       // why box is nil
	boxIsNew bool        // Connect has created the outbox, so it has no payment that an earlier recovery has undone

	makesEmptyBlocks bool // according to the genesis

	// validator is the first validator of the genesis, which always stays registered. An account whose balance is only
	// the fee cannot cancel by a transfer to itself, and needs a validator's address for [settlement.WithoutPOS].
	validator chain.Address

	survey survey
}

// Connect opens the outbox and identifies the chain. subject selects the payments that the caller is going to work on.
// If the first node is down and [Config.LastChain] is zero, Connect expects the chain for which the outbox has stored
// those payments.
func Connect(ctx context.Context, config Config, subject Subject) (*Engine, error) {
	e := &Engine{config: config}
	if box, err := config.Outbox.locate(); err == nil {
		e.boxIsNew = !box.Exists()
	}
	e.box, e.boxErr = config.Outbox.create()
	if e.box == nil && config.Outbox.isRequired() {
		return nil, outboxError(e.boxErr)
	}

	g, err := e.identifyChain(ctx, subject)
	if err != nil {
		return nil, err
	}
	e.genesis = g.Hash()
	e.makesEmptyBlocks = g.Params.MaxIdle > 0
	e.validator = g.Validators[0].Address
	return e, nil
}

// identifyChain returns the genesis of the chain to pay on: the one that the client expects, or else the first node's.
// While that node is down, another one must not move the payment to a different chain.
func (e *Engine) identifyChain(ctx context.Context, subject Subject) (*chain.Genesis, error) {
	g, _, err := e.config.Nodes.Genesis(ctx)
	if err != nil || !e.config.Nodes.NamedByFallback() {
		return g, err
	}

	expected := e.earlierChain(g.Hash(), subject)
	if expected == g.Hash() {
		return g, nil
	}
	e.config.Nodes.Expect(expected)
	g, _, err = e.config.Nodes.Genesis(ctx)
	if err != nil {
		return nil, fmt.Errorf("no node of chain %s answers, and another node of --node belongs to a different chain: %w; "+
			"if the network was reset, name the new chain with --genesis-hash", expected.Short(), err)
	}
	return g, nil
}

// earlierChain returns the chain to expect when the first node is down, and another node has answered with the genesis
// hash offered. That is [Config.LastChain], if it is set. Otherwise it is offered, unless the outbox has payments of the
// subject only on other chains: then it is the chain of the first of them.
func (e *Engine) earlierChain(offered chain.Hash, subject Subject) chain.Hash {
	if seen := e.config.LastChain; !seen.IsZero() {
		return seen
	}

	payments, _ := e.config.Outbox.entries(subject) // a damaged entry is reported when it is needed
	onOffered := func(p *outbox.Entry) bool { return p.Genesis == offered }
	if len(payments) > 0 && !slices.ContainsFunc(payments, onOffered) {
		return payments[0].Genesis
	}
	return offered
}

// Genesis is the genesis hash of the engine's chain.
func (e *Engine) Genesis() chain.Hash { return e.genesis }

// Nodes is the client that the engine uses.
func (e *Engine) Nodes() *client.Client { return e.config.Nodes }

func (e *Engine) reached(height uint64) {
	if e.config.Reached != nil {
		e.config.Reached(e.genesis, height)
	}
}

// ResumeCommand is the command that asks for the outcome of a payment, to be pasted into a shell.
func (e *Engine) ResumeCommand(label string) string {
	args := []string{"posnet", "tx", "resume", "--wait"}
	if e.config.Outbox.Dir != "" {
		args = append(args, "--outbox", e.config.Outbox.Dir)
	}
	if strings.HasPrefix(label, "-") {
		args = append(args, "--")
	}
	return terminal.Command(append(args, label)...)
}
