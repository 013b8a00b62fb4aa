//go:build unix

package endurance

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger/reference"
)

// audit brings the chain to rest, and compares the nodes and the journal with the reference.
func audit(a *actor) {
	awaitPruning(a)
	rest(a)

	tip := a.replay.tip()
	if root := fromReference(a, stateRoot); root != tip.State {
		a.fatalf("block %d has the state root %s, and %s by the reference", tip.Height, tip.State, root)
	}
	want := fromReference(a, balancesOfReference)
	for _, n := range a.all() {
		auditNode(a, n, tip, want)
	}
	a.until("the entries add up to the balances", func(context.Context) error { return a.entries.compare(want) })

	a.must(a.journal.compare(a.replay.receipts()))
	if missing := a.journal.missing(coverage()); len(missing) > 0 {
		a.fatalf("these events have not occurred: %q", missing)
	}
}

func awaitPruning(a *actor) {
	for _, n := range a.pruning() {
		a.await(n.Name+" has pruned", func() bool { return n.info(a).FirstHeight > 1 })
	}
}

// rest waits until all pools are empty, and then stops empty blocks, whose rewards would change balances.
func rest(a *actor) {
	for _, n := range a.all() {
		n.reach(a, a.replay.height())
		a.until("the pool of "+n.Name+" is empty", func(ctx context.Context) error {
			pool, err := n.Client.Pool(ctx, "", 1)
			if err == nil && pool.Total > 0 {
				return fmt.Errorf("%d transactions wait, such as %+v", pool.Total, pool.Transactions)
			}
			return err
		})
	}

	a.awaitBlocks(a.Genesis.Params.SetDelay) // a scheduled validator set causes blocks too
	decideParams(a, byAuthority, func(p *chain.Params) { p.MaxIdle = uint64(time.Hour.Milliseconds()) })
}

func auditNode(a *actor, n *node, tip chain.Header, want balances) {
	n.reach(a, tip.Height)
	var status *api.Status
	a.until(n.Name+" reports its status", func(ctx context.Context) (err error) {
		status, err = n.Client.Status(ctx)
		return err
	})
	if status.BlockHash != tip.Hash() {
		a.fatalf("%s ends with block %d, %s; want %d, %s", n.Name, status.Height, status.BlockHash, tip.Height, tip.Hash())
	}

	if err := balancesOfNode(a, n).compare(want); err != nil {
		a.fatalf("at %s, %v", n.Name, err)
	}
	a.must(n.CheckIntegrity(a.ctx))
}

// coverage lists the events that every run must have.
func coverage() []string {
	events := []string{"fault: kill", "fault: pause"}
	for kind := chain.TxTransfer; isKnown(kind); kind++ {
		events = append(events, "final: "+kind.String())
	}
	for _, subject := range []string{"parameters", "barred=true", "barred=false"} {
		for _, by := range []decider{byVote, byAuthority} {
			events = append(events, fmt.Sprintf("decided: %s %s", subject, by))
		}
	}
	for _, reason := range []string{api.OutcomeExpired, api.OutcomeReplaced, frozen, noFunds, string(chain.RefusedFee)} {
		events = append(events, "told: "+reason)
	}
	return events
}

// isKnown asks package chain, so that a new kind fails the test until an actor sends it.
func isKnown(kind chain.TxKind) bool {
	return new(chain.TxKind).UnmarshalText([]byte(kind.String())) == nil
}

// leaf is the hashes of a key and its value in the state tree of docs/protocol.md.
type leaf struct{ path, value chain.Hash }

func stateRoot(b *reference.Ledger) chain.Hash {
	var leaves []leaf
	for key, value := range b.State() {
		leaves = append(leaves, leaf{chain.Sum([]byte(key)), chain.Sum(value)})
	}
	return subtreeRoot(leaves, 0)
}

func subtreeRoot(leaves []leaf, depth int) chain.Hash {
	switch len(leaves) {
	case 0:
		return chain.Hash{}
	case 1:
		return chain.Sum([]byte{0}, leaves[0].path[:], leaves[0].value[:])
	}

	var sides [2][]leaf
	for _, l := range leaves {
		bit := l.path[depth/8] >> (7 - depth%8) & 1
		sides[bit] = append(sides[bit], l)
	}
	left := subtreeRoot(sides[0], depth+1)
	right := subtreeRoot(sides[1], depth+1)
	return chain.Sum([]byte{1}, left[:], right[:])
}
