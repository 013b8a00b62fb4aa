//go:build unix

package ageing

import (
	"context"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/ledger/reference"
)

const years = 10

// exchangeYears are those in which an owner leaves.
var exchangeYears = []int{3, 8}

func TestAChainOfTenYearsIsProvenRestoredAndAudited(t *testing.T) {
	program := os.Getenv("POSNET")
	if testing.Short() || program == "" {
		t.Skip("it runs with make ageing-test")
	}

	w := newWorld(t, program)
	must(t, w.notarise("first"))
	var closings []closing
	for year := 1; year <= years; year++ {
		began := time.Now()
		closings = append(closings, w.playYear(year))
		t.Logf("year %d ends with block %d, after %.1f s", year, closings[year-1].height, time.Since(began).Seconds())
	}

	// Each check is reported by itself, so that a failure shows all that has worn out.
	check := func(name string, err error) {
		t.Run(name, func(t *testing.T) { must(t, err) })
	}
	check("no original key or volume remains", w.checkNothingOriginal())
	check("a new file is notarised", w.notarise("last"))
	check("each node proves a balance", w.verifyBalance())
	check("the proof of the first year holds", w.verifyProof("first"))
	check("the newest backup key restores the chain", w.restore())
	for i, c := range closings {
		check(fmt.Sprintf("the closing list of year %d is right", i+1), c.compare(c.list, c.err))
	}
	for _, year := range []int{1, years} {
		c := closings[year-1]
		check(fmt.Sprintf("all blocks lead to the list of year %d", year), c.compare(w.listBalances(c.instant, w.backupKeys)))
	}
	w.net.CheckIntegrity()
}

func (w *world) playYear(year int) closing {
	turn := w.owners[(year-1)%len(w.owners)]
	w.use(w.owners[year%len(w.owners)].node)
	start := w.reference.Height
	if year > 1 {
		w.restartNodes()
		w.replaceBackupKey()
		w.replaceCustomer()
	}

	w.trade(year)
	for w.reference.Height < start+keptBlocks+1 {
		w.payOneBlock()
	}
	w.finishHandover()
	w.awaitPruning(start)

	w.replaceKey(w.issuer)
	if slices.Contains(exchangeYears, year) {
		w.exchange(turn)
	} else {
		w.replaceKey(turn.treasury)
		w.replaceValidator(turn, turn.treasury)
	}
	return w.closeBooks(turn.treasury)
}

// restartNodes ends the offer of the state by which the last successor has joined. It would otherwise delay pruning and
// the backup's next snapshot by a minute. The oldest node is first, because each has the older ones as its seeds.
func (w *world) restartNodes() {
	for _, n := range w.net.Nodes {
		w.awaitTip(n)
		n.Kill()
		w.net.Start(n)
		w.awaitTip(n)
	}

	w.net.Until(process.Patience, w.node.Name+" has all peers", func(ctx context.Context) error {
		seen, err := w.node.Client.Peers(ctx)
		if err == nil && len(seen.Peers) < len(w.net.Nodes)-1 {
			return fmt.Errorf("it has %d", len(seen.Peers))
		}
		return err
	})
}

// trade mints euros for one owner, who pays another.
func (w *world) trade(year int) {
	payer, payee := w.owners[year%len(w.owners)].treasury, w.owners[(year+1)%len(w.owners)].treasury
	w.send(w.issuer, "transfer", payer.address.String(), "1000", "--asset", w.euro.String())
	w.send(payer, "transfer", payee.address.String(), fmt.Sprintf("%d.25", 10*year), "--asset", w.euro.String(),
		"--once", fmt.Sprint("invoice-", year))
}

// awaitPruning waits until no node has the block of a height.
func (w *world) awaitPruning(height uint64) {
	for _, o := range w.owners {
		w.net.Until(process.Patience, fmt.Sprintf("%s has pruned block %d", o.node.Name, height), func(ctx context.Context) error {
			info, err := o.node.Client.Node(ctx)
			if err == nil && info.FirstHeight <= height {
				return fmt.Errorf("it has the blocks %d to %d", info.FirstHeight, info.Height)
			}
			return err
		})
	}
}

func (w *world) checkNothingOriginal() error {
	for _, path := range w.originalFiles {
		if _, err := os.Stat(path); !os.IsNotExist(err) {
			return fmt.Errorf("%s remains", path)
		}
	}
	for _, v := range w.net.Genesis.Validators {
		if w.reference.Members[v.Address] {
			return fmt.Errorf("%s is still a validator", v.Address)
		}
	}

	for _, a := range w.net.Genesis.Accounts {
		keys, isChanged := w.reference.Keys[a.Address]
		ownKeySigns := !isChanged || slices.Contains(keys.Keys, a.Address)
		euros := w.reference.Holdings[reference.Holder{Account: a.Address, Asset: w.euro.ID}].Amount
		if ownKeySigns && (w.posOf(a.Address) != posAmounts{} || !euros.IsZero()) {
			return fmt.Errorf("the original key of %s can still pay", a.Address)
		}
	}
	return nil
}
