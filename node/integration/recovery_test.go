package integration

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/recovery"
)

// lostNode is the one of three validators that does not come back.
const lostNode = 2

// haltedNet is a chain of three validators that has made one payment, and has then lost one of them.
type haltedNet struct{ *privateNet }

func newHaltedNet(t *testing.T, changes ...func(*node.Config)) haltedNet {
	t.Helper()
	network := haltedNet{newPrivateNet(t, 3, 0, func(p *chain.Params) { p.MaxIdle = chain.DefaultParams().MaxIdle })}
	for i := range 3 {
		network.run(i, changes...)
	}
	network.commit(0, network.faucet, network.oneUnit())
	network.follows(1, 0)

	network.stop(lostNode)
	network.eventually("the survivors miss their quorum", func() bool {
		return !network.report(0).HasQuorum && !network.report(1).HasQuorum
	})
	return network
}

func (network haltedNet) report(i int) *recovery.Report {
	network.t.Helper()
	report, err := network.ask(i).Recovery(network.t.Context(), false)
	network.must(err)
	return report
}

// plan drops a validator, with the reports of some nodes.
func (network haltedNet) plan(drop int, from ...int) *recovery.List {
	network.t.Helper()
	var reports []*recovery.Report
	for _, i := range from {
		reports = append(reports, network.report(i))
	}
	list, err := recovery.Plan(reports, recovery.Request{Drop: []chain.Address{network.address(drop)}, Reason: "it has burnt down"})
	network.must(err)
	return list
}

// adoptLive gives a running node a recovery, and waits until it runs with it.
func (network haltedNet) adoptLive(i int, list *recovery.List) {
	network.t.Helper()
	network.setLive(i, "recovery", string(list.MarshalFile()))
	select {
	case network.nodes[i].ports = <-network.nodes[i].started:
	case <-time.After(patience):
		network.t.Fatalf("node %d has not adopted the recovery: %+v", i, network.info(i).RefusedRecovery)
	}
}

func (network haltedNet) withFile(list *recovery.List) func(*node.Config) {
	path := filepath.Join(network.t.TempDir(), "recovery.json")
	network.must(os.WriteFile(path, list.MarshalFile(), 0o600))
	return func(cfg *node.Config) { cfg.Recovery = path }
}

// recovers waits until a node has the block of a recovery.
func (network haltedNet) recovers(i int, list *recovery.List) {
	network.t.Helper()
	network.eventually(fmt.Sprintf("node %d has the block of the recovery", i), func() bool {
		adopted := network.info(i).Recovery
		return adopted != nil && adopted.Fingerprint == list.Fingerprint() && !adopted.Pending
	})
}

// warning waits for the warning of a node, and returns its message.
func (network haltedNet) warning(i int, reason string) (message string) {
	network.t.Helper()
	network.eventually(fmt.Sprintf("node %d warns: %s", i, reason), func() bool {
		for _, w := range network.status(i).Warnings {
			if w.Reason == reason {
				message = w.Message
			}
		}
		return message != ""
	})
	return message
}

// page returns what a browser gets.
func (network haltedNet) page(i int, path string) string {
	network.t.Helper()
	request, err := http.NewRequest(http.MethodGet, "http://"+network.apiAddress(i)+path, http.NoBody)
	network.must(err)
	request.Header.Set("Accept", "text/html")
	request.SetBasicAuth("owner", privateToken)
	response, err := http.DefaultClient.Do(request)
	network.must(err)
	defer response.Body.Close()

	var body bytes.Buffer
	_, err = body.ReadFrom(response.Body)
	network.must(err)
	if response.StatusCode != http.StatusOK {
		network.t.Errorf("GET %s: %d %s", path, response.StatusCode, &body)
	}
	return body.String()
}

// readsBooks checks that a node serves the faucet's books, and returns its entries.
func (network haltedNet) readsBooks(i int) *api.EntryPage {
	network.t.Helper()
	ctx, faucet := network.t.Context(), []chain.Address{network.faucet.Public()}
	entries, err := network.ask(i).Entries(ctx, api.EntryQuery{Accounts: faucet})
	network.must(err)
	balances, err := network.ask(i).Balances(ctx, api.BalanceQuery{Accounts: faucet})
	network.must(err)
	if len(entries.Entries) == 0 || len(balances.Balances) == 0 {
		network.t.Errorf("the books of node %d are empty: %+v, %+v", i, entries, balances)
	}

	month := entries.Entries[0].Time.UTC().Format("2006-01")
	mustContain(network.t, network.page(i, fmt.Sprintf("/accounts/%s/statement.csv?month=%s", faucet[0], month)), ",sent,")
	return entries
}

// noteOf returns what node i notes about a validator that a recovery removes.
func (network haltedNet) noteOf(i, validator int) string {
	network.t.Helper()
	all, err := network.ask(i).Validators(network.t.Context(), 0)
	network.must(err)
	_, err = client.SetOf(all)
	network.must(err)
	at := slices.IndexFunc(all.Validators, func(v api.Validator) bool { return v.Address == network.address(validator) })
	if code := all.Validators[at].NoteCode; code != api.NoteExcluded {
		network.t.Errorf("the code of the note is %q, want %q", code, api.NoteExcluded)
	}
	return all.Validators[at].Note
}

// saysWhomItWaitsFor checks what node 0 reports while node 1 has not adopted the recovery.
func (network haltedNet) saysWhomItWaitsFor(list *recovery.List) {
	t, fingerprint, other := network.t, list.Fingerprint(), network.address(1)
	mustContain(t, network.warning(0, api.ReasonRecovering), fingerprint.String(), other.String())
	mustContain(t, network.warning(0, api.WarningRecoveryDiffers), "has not adopted the recovery "+fingerprint.Short())
	mustContain(t, network.status(0).Delay(), "waits for a recovery", other.String())

	info, ready := network.info(0), network.ready(0)
	if info.Reason != api.ReasonRecovering || !slices.Equal(info.Recovery.WaitingFor, []chain.Address{other}) {
		t.Errorf("the node reports %s and %+v", info.Reason, info.Recovery)
	}
	if ready.status == http.StatusOK || ready.Reasons[0].Code != api.ReasonRecovering {
		t.Errorf("/readyz answers %+v", ready)
	}
	for _, cause := range []string{"firewall", "guest", api.ReasonListening} {
		if said := fmt.Sprint(info.Message, info.Warnings, ready); strings.Contains(said, cause) {
			t.Errorf("the node blames %q: %s", cause, said)
		}
	}
	if network.metric(0, "posnet_recovery_pending") != 1 {
		t.Error("the metrics show no pending recovery")
	}

	mustContain(t, network.noteOf(0, lostNode), "the pending recovery "+fingerprint.Short()+" removes it")
	mustContain(t, network.page(0, "/"), "being recovered", other.String())
	network.page(0, "/validators")
	_, err := network.ask(0).Draw(t.Context(), strconv.FormatUint(info.Height+1, 10), nil)
	network.must(err)
}

// showsTheRecord checks what node 0 reports once the recovery is in the chain.
func (network haltedNet) showsTheRecord(list *recovery.List) {
	t, fingerprint, height := network.t, list.Fingerprint(), list.Newest().BlockHeight()
	id := strconv.FormatUint(height, 10)
	block, err := network.ask(0).Block(t.Context(), id)
	network.must(err)
	if block.Evidence != 0 || block.Recovery == nil || block.Recovery.Fingerprint != fingerprint {
		t.Errorf("the block has %d pieces of evidence, and the recovery %+v", block.Evidence, block.Recovery)
	}
	draw, err := network.ask(0).Draw(t.Context(), id, nil)
	network.must(err)
	if draw.Winner != block.Forger {
		t.Errorf("%s has won the block of %s", draw.Winner, block.Forger)
	}

	mustContain(t, network.noteOf(0, lostNode), fmt.Sprintf("the recovery %s removed it in block %d", fingerprint.Short(), height))
	mustContain(t, network.page(0, "/blocks/"+id), fingerprint.String(), "it has burnt down")
	mustContain(t, network.page(0, "/"), "was recovered")
	for name, want := range map[string]float64{
		"posnet_recovery_pending": 0, "posnet_recovery_height": float64(height), "posnet_proposals_missed_total": 0,
	} {
		network.eventually(fmt.Sprint(name, " is ", want), func() bool { return network.metric(0, name) == want })
	}
}

func TestOwnersOfAPrivateChainAdoptARecoveryOneAfterTheOtherWhileTheirNodesRun(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	network := newHaltedNet(t)
	ctx, faucet := t.Context(), chain.Address(network.faucet.Public())
	entries := network.readsBooks(0)
	events, err := network.ask(0).Events(ctx, nil, "", 0)
	network.must(err)
	if _, err := network.client(0).Recovery(ctx, false); client.Code(err) != api.CodeUnauthorized {
		t.Errorf("a report without a token: %v", err)
	}
	list := network.plan(lostNode, 0, 1)

	network.setLive(0, "recovery", string(list.MarshalFile()[:200]))
	network.eventually("the node reports a damaged file", func() bool { return network.info(0).RefusedRecovery != nil })
	mustContain(t, network.info(0).RefusedRecovery.Message, "damaged")

	network.setLive(0, "recovery", strings.Repeat("x", recovery.MaxFileBytes+1))
	network.eventually("the node reports a file that is too large", func() bool {
		return strings.Contains(network.info(0).RefusedRecovery.Message, "too large")
	})

	stale := list.Records()
	stale[0].Parent = chain.Hash{1}
	wrong, err := recovery.NewList(stale)
	network.must(err)
	network.setLive(0, "recovery", string(wrong.MarshalFile()))
	network.eventually("the node refuses the recovery of another block", func() bool {
		refused := network.info(0).RefusedRecovery
		return refused != nil && refused.Fingerprint == wrong.Fingerprint().String()
	})
	if adopted := network.info(0).Recovery; adopted != nil {
		t.Fatalf("the node has adopted %+v", adopted)
	}

	network.adoptLive(0, list)
	if refused := network.info(0).RefusedRecovery; refused != nil {
		t.Errorf("the node still reports %+v", refused)
	}
	network.saysWhomItWaitsFor(list)
	network.readsBooks(0)
	mustContain(t, network.warning(1, api.WarningRecoveryDiffers),
		"has adopted the recovery "+list.Fingerprint().Short()+", and this node has not")

	network.adoptLive(1, list)
	began := time.Now()
	network.recovers(0, list)
	t.Logf("the chain continued %s after the last adoption", time.Since(began))
	network.showsTheRecord(list)

	network.commit(0, network.faucet, network.oneUnit())
	later, err := network.ask(0).Entries(ctx, api.EntryQuery{Accounts: []chain.Address{faucet}, Cursor: entries.Next})
	network.must(err)
	laterEvents, err := network.ask(0).Events(ctx, nil, events.Next, 0)
	network.must(err)
	if len(later.Entries) == 0 || later.Entries[0].Height <= list.Newest().BlockHeight() || len(laterEvents.Events) == 0 {
		t.Errorf("the cursors of before the recovery lead to %+v and %+v", later.Entries, laterEvents.Events)
	}
	network.eventually("the nodes are ready, without warnings", func() bool {
		return network.ready(0).status == http.StatusOK && len(network.status(0).Warnings)+len(network.status(1).Warnings) == 0
	})
}

func TestANodeKeepsItsNewestRecoveryWithoutTheFileTheCopyOrTheDatabase(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	network := newHaltedNet(t, notPrivate)
	restart := func(i int, changes ...func(*node.Config)) {
		network.stop(i)
		network.run(i, append(changes, notPrivate)...)
	}

	first := network.plan(lostNode, 0, 1)
	restart(0, network.withFile(first))
	restart(1, network.withFile(first))
	network.recovers(0, first)
	network.recovers(1, first)

	network.stop(1)
	network.eventually("the chain has halted again", func() bool { return !network.report(0).HasQuorum })
	second := network.plan(1, 0)
	restart(0, network.withFile(second))
	network.recovers(0, second)

	restart(0)
	network.recovers(0, second)
	restart(0, network.withFile(first))
	network.recovers(0, second)

	copied := filepath.Join(network.dirs[0], "adopted-recovery")
	network.must(os.Remove(copied))
	restart(0)
	network.recovers(0, second)
	if restored, err := recovery.ReadFile(copied); err != nil || restored.Fingerprint() != second.Fingerprint() {
		t.Errorf("the copy was not restored from the database: %v", err)
	}

	// The node that was removed follows the chain, and then fetches it again.
	restart(1, network.withFile(second))
	network.recovers(1, second)
	network.stop(1)
	network.must(os.RemoveAll(filepath.Join(network.dirs[1], "db")))
	restart(1)
	network.recovers(1, second)
	network.commit(1, network.faucet, network.oneUnit())
}
