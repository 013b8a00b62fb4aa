package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/recovery"
)

// Named payments, which the tests repeat after a recovery.
const (
	payPOS    = `posnet tx transfer $PAYEE 5 --asset POS --once in-pos --key-file faucet.pem --wait`
	payEuros  = `posnet tx transfer $PAYEE 7 --asset $EUR --once in-euros --key-file faucet.pem --wait`
	payInHalt = `posnet tx transfer $PAYEE 11 --asset POS --once in-the-halt --key-file faucet.pem --wait`
)

const followPayee = `posnet follow --accounts $PAYEE --from 1 -o json`

func TestProcessTheRunbookRecoversAChainWithEverythingOnIt(t *testing.T) {
	t.Parallel()
	steps := runbook(t, "recovery.md", "Without Kubernetes", 5)
	list, plan, show, adopt, status := steps[0], steps[1], steps[2], steps[3], steps[4]
	o := newOwners(t, 3)
	first, second := o.Nodes[0], o.Nodes[1]
	o.set("NODES", first.URL())
	o.set("NODE", first.URL())

	o.beginBusiness()
	stopFollower := o.background(followPayee+" --cursor-file cursor", "entries")
	o.awaitText("entries", `"5000000"`)
	o.refused(list, "has not lost its quorum")

	lost := o.report(o.Nodes[2]).Address.String()
	o.lose(o.Nodes[2])
	height, block := o.awaitHalt(first, second)
	stopFollower()
	o.refused(payInHalt+" --timeout 1s", "within --timeout 1s")
	o.readBooks(first, "in-the-halt")

	second.Kill()
	o.Start(second)
	o.awaitHalt(first, second)
	o.readBooks(second, "restarted")

	o.refused(list, "33.3 % of the stake", "--drop "+lost)
	o.run(plan, "FINGERPRINT")
	o.run(show, "REMOVED", lost, "66.6 %")
	o.restartWith(first, adopt)
	o.run(status, `"pending": true`, o.report(second).Address.String())
	o.readBooks(first, "adopted")
	if at := o.report(first).Height; at != height {
		t.Fatalf("one owner has continued alone from block %d to %d", height, at)
	}

	o.restartWith(second, adopt)
	o.continues(height, block, first, second)
	o.run(status, `"pending": false`)

	o.run(payPOS)
	o.run(payInHalt)
	o.run("XDG_STATE_HOME=$PWD/without-outbox " + payEuros)
	o.run(`posnet tx approve invoice.json --for acme.pem --key-file bob.pem --wait`)
	o.refused(`posnet tx transfer $PAYEE 1 --asset $EUR --key-file acme.pem --wait`, "has replaced its keys")
	o.run(`posnet query balances $PAYEE -o json | jq -c '[.balances[].amount] | sort'`, `["16000000","37"]`)

	o.background(followPayee+" --cursor-file cursor", "entries")
	if entries := o.awaitText("entries", `"11000000"`); strings.Count(entries, `"amount"`) != 2 {
		t.Errorf("posnet follow has delivered %s, want each of two payments once", entries)
	}
}

// beginBusiness leaves an asset, an account with new keys, two named payments and one that waits for an approval.
func (o *owners) beginBusiness() {
	o.t.Helper()
	o.set("EUR", o.run(`posnet tx issue EURB --decimals 0 --key-file faucet.pem --wait -o json 2>/dev/null | jq -r .asset`))
	o.run(`for name in acme alice bob; do posnet keys generate --out $name.pem; done
posnet tx transfer acme.pem 10 --asset POS --key-file faucet.pem --wait
posnet tx transfer acme.pem 100 --asset $EUR --key-file faucet.pem --wait
posnet tx keys alice.pem bob.pem --need 2 --key-file acme.pem --out keys.json
posnet tx approve keys.json --for acme.pem --key-file alice.pem
posnet tx approve keys.json --for acme.pem --key-file bob.pem --wait
posnet tx transfer $PAYEE 30 --asset $EUR --once invoice --for acme.pem --key-file alice.pem --out invoice.json`)
	o.run(payEuros)
	o.run(payPOS)
}

// readBooks checks that a node of the halted chain shows the payments of [owners.beginBusiness].
func (o *owners) readBooks(p *process.Node, when string) {
	o.t.Helper()
	node := " --node " + p.URL()
	o.run(`posnet query balances $PAYEE`+node, "EURB")
	o.run(`posnet query account $PAYEE`+node, "5 POS")
	o.run(`posnet query statement $PAYEE -o json`+node, `"5000000"`)

	stop := o.background(followPayee+node, "entries-"+when)
	o.awaitText("entries-"+when, `"5000000"`)
	stop()
}

func TestProcessAQuarterOfTheStakeContinuesOnlyIfItAcceptsALoss(t *testing.T) {
	t.Parallel()
	o := newOwners(t, 4)
	survivor := o.Nodes[0]
	o.run(payPOS)
	o.lose(o.Nodes[1:]...)
	height, block := o.awaitHalt(survivor)

	const plan = `posnet recovery plan --drop $LOST --reason "three zones have burnt"`
	o.refused(plan, "25 % of the stake", "add --accept-loss")
	o.run(plan+" --accept-loss --skip 20", "accepts a loss", "permanently off")
	o.adopt(survivor, "recovery.json")

	o.run(payInHalt)
	o.continues(height, block, survivor)
	o.run(payPOS)
	o.run(`posnet query account $PAYEE`, "16 POS")

	first := o.report(survivor).Records[0].BlockHeight()
	for h := first; h <= first+20; h++ {
		if b, err := survivor.Client.Block(t.Context(), fmt.Sprint(h)); err != nil || b.TxCount > 0 {
			t.Errorf("block %d is %+v (%v), want an empty one", h, b, err)
		}
	}
}

func TestProcessFourCommandsRestoreAChainOnMachines(t *testing.T) {
	t.Parallel()
	steps := runbook(t, "backup.md", "Without Kubernetes", 5)
	write, restore, start, plan, adopt := steps[0], steps[1], steps[2], steps[3], steps[4]
	o := newOwners(t, 1)
	o.set("URL", t.TempDir())
	o.set("NODES", o.Nodes[0].URL())
	o.set("GENESIS", o.run(`posnet query status -o json 2>/dev/null | jq -r .genesisHash`))
	o.run(payPOS)
	o.run(write + " --once")
	o.lose(o.Nodes[0])

	heir := o.Add("new", o.NodeFlags...)
	o.set("NODE", heir.URL())
	o.set("POSNET_NODE", heir.URL())
	o.set("SKIP", "5")
	o.run(restore, "posnet node --data-dir new", "posnet recovery plan --accept-loss --replace-all new")
	stop := o.restartWith(heir, start)
	height, block := o.awaitHalt(heir)
	o.run(plan, "has no block that this plan gives up", "posnet node --data-dir new --recovery recovery.json")
	stop()
	o.restartWith(heir, adopt)
	o.continues(height, block, heir)

	o.run(payPOS)
	o.run(payInHalt)
	o.run(`posnet query account $PAYEE`, "16 POS")
}

func TestProcessNewKeysContinueFromACopyOfTheDatabase(t *testing.T) {
	t.Parallel()
	steps := runbook(t, "backup.md", "Restore from a copy of a volume", 3)
	copyDatabase, start, plan := steps[0], steps[1], steps[2]
	o := newOwners(t, 2)
	o.run(payPOS)
	o.set("OTHERS", o.report(o.Nodes[1]).Address.String())
	o.lose(o.Nodes[0])
	o.Nodes[1].Kill()

	heir := o.Add("new", o.NodeFlags...)
	o.set("COPY", o.Nodes[0].Dir)
	o.set("NODE", heir.URL())
	o.set("POSNET_NODE", heir.URL())
	o.set("SKIP", "5")
	o.run(copyDatabase)
	stop := o.restartWith(heir, start)
	height, block := o.awaitHalt(heir)

	o.refused(`posnet recovery plan`, "2 validators cannot continue", "--accept-loss --replace")
	o.run(plan, "takes over from", "without their signatures")
	stop()
	o.adopt(heir, "recovery.json")
	o.continues(height, block, heir)

	o.run(payPOS)
	o.run(payInHalt)
	o.run(`posnet query account $PAYEE`, "16 POS")
	o.run(`posnet query stake n0/account.pem`, o.report(heir).Address.String(), "25 POS")
}

func TestProcessBadRecoveryFilesChangeNothingAndOwnersWithDifferentOnesPlanAgain(t *testing.T) {
	t.Parallel()
	planAgain := runbook(t, "recovery.md", "When a recovery stalls", 1)[0]
	o := newOwners(t, 3)
	first, second, third := o.Nodes[0], o.Nodes[1], o.Nodes[2]

	// The third owner returns, which makes the first file stale.
	o.lose(third)
	height, block := o.awaitHalt(first, second)
	o.run(`posnet recovery plan --drop $LOST --reason "too early" --out stale.json`)
	o.Start(third)
	o.continues(height, block, o.Nodes...)

	o.run(`head -c 700 stale.json > cut.json; sed 's/too early/edited/' stale.json > edited.json`)
	o.copyForAnotherChain("stale.json", "foreign.json")
	first.Kill()
	o.setFlags(first)
	for file, cause := range map[string]string{
		"stale.json":   "it has final blocks up to",
		"foreign.json": "the recovery is for the chain with the genesis hash",
		"cut.json":     "cut.json: this is not a recovery file, or it is damaged",
		"edited.json":  "does not have the fingerprint that it states",
		"genesis.json": "this is not a recovery file",
		"absent.json":  "no such file",
	} {
		o.refused(`posnet node $FLAGS --recovery `+file, cause)
	}
	o.refused(`POSNET_RECOVERY=stale.json posnet node $FLAGS`, "Nothing has changed")
	o.Start(first)
	if records := o.report(first).Records; len(records) > 0 {
		t.Fatalf("the node has adopted %+v", records)
	}
	o.above(first, o.report(second).Height+2, patience)

	// Each of the two owners adopts its own file, the second one through its settings.
	o.lose(third)
	height, block = o.awaitHalt(first, second)
	o.run(`posnet recovery plan --node $NODE0 --drop $LOST --reason "by the first" --out first.json
posnet recovery plan --node $NODE1 --drop $LOST --reason "by the second" --out second.json
echo "recovery: second.json" > settings.yaml`)
	o.adopt(first, "first.json")
	stop := o.restartWith(second, `posnet node $FLAGS --config settings.yaml`)

	o.set("NODES", first.URL())
	o.set("OTHER_NODES", second.URL())
	o.run(planAgain, "by the first", "by the second", "replaced")
	stop()
	o.adopt(second, "recovery-2.json")
	o.adopt(first, "recovery-2.json")
	o.continues(height, block, first, second)

	// The third owner returns once more, and is admitted as the manual says.
	o.adopt(third, "recovery-2.json")
	o.run(`for owner in n0 n1; do
  posnet tx transfer $owner/account.pem 1 --asset POS --key-file faucet.pem --wait
  posnet tx decide --admit $LOST --key-file $owner/account.pem --wait
done`)
	o.Until(patience, "the third validator is in the set", func(context.Context) error {
		if validators := o.report(third).Validators; len(validators) != 3 {
			return fmt.Errorf("the set has %d validators", len(validators))
		}
		return nil
	})
	o.continues(height, block, o.Nodes...)
}

// copyForAnotherChain writes a well-formed recovery file with another genesis hash.
func (o *owners) copyForAnotherChain(from, to string) {
	o.t.Helper()
	list, err := recovery.ReadFile(filepath.Join(o.Dir, from))
	if err != nil {
		o.t.Fatal(err)
	}
	records := list.Records()
	records[0].Genesis[0]++

	list, err = recovery.NewList(records)
	if err != nil {
		o.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(o.Dir, to), list.MarshalFile(), 0o600); err != nil {
		o.t.Fatal(err)
	}
}

func TestProcessExportContinuesAcrossARecovery(t *testing.T) {
	t.Parallel()
	o := newOwners(t, 2)
	db := pgtest.New(t)
	survivor := o.Nodes[0]
	running := o.export(db, "running", "--check-every=1s")
	paid := o.payMany(20)
	running.await(patience, fmt.Sprint("height >= ", paid))

	o.lose(o.Nodes[1])
	o.awaitHalt(survivor)
	inHalt := o.export(db, "in_halt")
	inHalt.await(patience, fmt.Sprint("height >= ", paid))

	o.run(`posnet recovery plan --drop $LOST --reason "the other zone has burnt"`)
	o.adopt(survivor, "recovery.json")
	paid = o.payMany(20)

	for _, p := range []*exportProcess{running, inHalt, o.export(db, "afterwards")} {
		p.await(patience, fmt.Sprint("complete AND height >= ", paid))
		const received = `SELECT count(*), count(DISTINCT account) FROM %s.entries WHERE memo LIKE 'order %%' AND amount > 0`
		if rows := db.Must(t, fmt.Sprintf(received, p.schema)); rows[0] != "40|40" {
			t.Errorf("%s has %s payments and receivers, want 40 of each", p.schema, rows[0])
		}
		if strings.Contains(p.log.String(), "the books differ") {
			t.Errorf("a check of %s has failed", p.schema)
		}
	}
}
