package replica_test

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
)

const draftedTxs = 32

// forgeMany returns the validator after it has decided block 1 with draftedTxs transfers, and that block.
func forgeMany(tb testing.TB) (*machine, *chain.Block) {
	tb.Helper()
	check := func(err error) {
		tb.Helper()
		if err != nil {
			tb.Fatal(err)
		}
	}
	disk := vfs.NewMem()
	check(signer.Create(disk, keep, consensusKey, vrfKey))
	m, err := boot(disk, newRecorder(), true)
	check(err)
	tb.Cleanup(func() { check(m.close()) })

	m.bulk = draftedTxs
	check(m.reach(1))
	raw, err := m.store.Block(1)
	check(err)
	b, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
	check(err)
	return m, b
}

func shortDraftOf(b chain.Block) *chain.ShortDraft {
	d := &chain.ShortDraft{Height: b.Header.Height, TxRoot: b.Header.TxRoot}
	for _, raw := range b.Txs {
		id := chain.Sum(chain.BodyOf(raw))
		d.IDs = append(d.IDs, id[:]...)
	}
	b.Txs, b.Header.TxRoot = nil, chain.MerkleRoot(nil)
	d.Block = chain.Encode(&b)
	return d
}

// answerFrom has the transactions of a block from some position on.
func answerFrom(b *chain.Block, first int) *chain.TxAnswer {
	request := chain.TxRequest{TxRoot: b.Header.TxRoot, Wanted: make([]byte, (len(b.Txs)+7)/8)}
	for i := first; i < len(b.Txs); i++ {
		request.Wanted[i/8] |= 1 << (i % 8)
	}
	return &chain.TxAnswer{Request: request, Txs: b.Txs[first:]}
}

// receiver is a follower that gets a short draft of a block.
type receiver struct {
	*machine
	t     *testing.T
	block *chain.Block
	held  int // the first so many transactions of the block are in its pool
}

func newReceiver(t *testing.T, held int) *receiver {
	t.Helper()
	_, block := forgeMany(t)
	r := &receiver{machine: newFollower(t), t: t, block: block}
	r.gossip(held)
	return r
}

// gossip brings some more transactions.
func (r *receiver) gossip(count int) {
	r.t.Helper()
	for _, raw := range r.block.Txs[r.held : r.held+count] {
		_, err := r.replica.Pool().Add(raw)
		must(r.t, err)
	}
	r.held += count
	r.replica.PoolChanged()
}

func (r *receiver) fromForger(kind byte, v any) {
	r.t.Helper()
	must(r.t, r.replica.HandleFrame("forger", peerKey.Public(), kind, chain.Encode(v)))
}

// draftAndSeal delivers a short draft, and then the seal of the block.
func (r *receiver) draftAndSeal(d *chain.ShortDraft) {
	r.t.Helper()
	r.fromForger(replica.FrameShortDraft, d)
	r.fromForger(replica.FrameSeal, &chain.Seal{Height: 1, BlockHash: r.block.Header.Hash(), Signature: r.block.Signature})
}

func (r *receiver) wantRequests(want int) {
	r.t.Helper()
	if got := bytes.Count(r.given, []byte{replica.FrameTxRequest}); got != want {
		r.t.Fatalf("it has sent %d requests for transactions, want %d", got, want)
	}
}

func (r *receiver) wantProposal() {
	r.t.Helper()
	if !holdsProposal(r.t, r.machine) || r.executions != 1 {
		r.t.Fatalf("it lacks the proposal, or has not executed it once but %d times", r.executions)
	}
}

func TestAShortDraftIsCompletedFromThePool(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, draftedTxs)
	r.draftAndSeal(shortDraftOf(*r.block))
	r.wantRequests(0)
	r.wantProposal()
}

func TestWhileTransactionsOfADraftArriveNothingIsRequestedAndTheRoundWaits(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, 2)
	r.draftAndSeal(shortDraftOf(*r.block))
	vote := chain.Vote{Kind: chain.Prevote, Height: 1, BlockHash: r.block.Header.Hash()}
	r.fromForger(replica.FrameVote, &chain.SignedVote{
		Vote: vote, Validator: account.Public(), Signature: consensusKey.Sign(chain.VoteMessage(genesis.Hash(), &vote)),
	})

	for range 5 {
		r.pass(200)
		if step := r.replica.View().Step; step != consensus.StepPropose || len(r.given) > 0 {
			t.Fatalf("with %d transactions it is in step %v, and has sent frames of kinds %v", r.held, step, r.given)
		}
		r.gossip(6)
	}
	r.wantProposal()
}

func TestAForgerCannotProlongTheRoundWithATrickleOfTransactions(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, 1)
	r.draftAndSeal(shortDraftOf(*r.block))
	for range 9 {
		r.pass(200)
		r.gossip(1)
	}
	if step := r.replica.View().Step; step == consensus.StepPropose {
		t.Error("after 1.8 seconds it still waits for the proposal")
	}
}

func TestMissingTransactionsAreRequestedOnce(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		held   int
		atOnce int
	}{
		"a few at once":              {held: draftedTxs - 3, atOnce: 1},
		"many when they do not come": {held: draftedTxs - 4},
		"all of them":                {held: 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReceiver(t, c.held)
			r.draftAndSeal(shortDraftOf(*r.block))
			r.pass(200)
			r.wantRequests(c.atOnce)
			r.pass(250)
			r.wantRequests(1)

			r.fromForger(replica.FrameTxAnswer, answerFrom(r.block, c.held))
			r.wantProposal()
		})
	}
}

func TestANodeThatIsLeftBehindDoesNotWaitForTransactions(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, 1)
	r.draftAndSeal(shortDraftOf(*r.block))
	r.fromForger(replica.FrameSeal, &chain.Seal{Height: 2})
	r.pass(50)
	r.wantRequests(1)
}

// Two ids that are swapped have the effect of other signatures: the pool has all, and the root differs.
func TestOtherBytesInThePoolAreReplacedByThoseOfTheForger(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, draftedTxs)
	d := shortDraftOf(*r.block)
	d.IDs = slices.Concat(d.IDs[32:64], d.IDs[:32], d.IDs[64:])
	r.draftAndSeal(d)
	r.pass(100)
	r.wantRequests(1)

	r.fromForger(replica.FrameTxAnswer, answerFrom(r.block, 0))
	r.wantProposal()
}

func TestWithoutAnAnswerTheProposalIsRequested(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, 1)
	r.draftAndSeal(shortDraftOf(*r.block))
	_, _, prevote := lacking(t)
	must(t, r.replica.HandleFrame("other", chain.PublicKey{1}, replica.FrameVote, prevote))
	if asked := requestsWithin(r.machine, 700); len(asked) > 0 {
		t.Fatalf("while the forger may still answer it asks %v", asked)
	}
	if asked := requestsWithin(r.machine, 200); !slices.Equal(asked, []string{"other"}) {
		t.Fatalf("it asks %v, want the peer that has voted", asked)
	}

	r.fromForger(replica.FrameProposal, &chain.SignedProposal{
		Height: 1, ValidRound: -1, BlockHash: r.block.Header.Hash(), Block: chain.Encode(r.block),
	})
	r.gossip(draftedTxs - 1)
	r.wantProposal()
}

func TestAnswersThatDoNotFitAreIgnoredWithoutBlame(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, 1)
	r.draftAndSeal(shortDraftOf(*r.block))
	junk := slices.Repeat([][]byte{make([]byte, 200)}, draftedTxs-1)
	ofStranger, ofOtherDraft, tooFew := answerFrom(r.block, 1), answerFrom(r.block, 1), answerFrom(r.block, 1)
	ofStranger.Txs, ofOtherDraft.Txs, tooFew.Txs = junk, junk, junk[1:]
	ofOtherDraft.Request.TxRoot[0]++

	must(t, r.replica.HandleFrame("stranger", chain.PublicKey{1}, replica.FrameTxAnswer, chain.Encode(ofStranger)))
	must(t, r.replica.HandleFrame("stranger", chain.PublicKey{1}, replica.FrameSeal, chain.Encode(&chain.Seal{Height: 1})))
	r.fromForger(replica.FrameTxAnswer, ofOtherDraft)
	r.fromForger(replica.FrameTxAnswer, tooFew)
	r.gossip(draftedTxs - 1)
	r.wantRequests(0)
	r.wantProposal()
}

// Each answer may hold megabytes.
func TestOnlyTwoAnswersAreKept(t *testing.T) {
	t.Parallel()
	r := newReceiver(t, 0)
	r.draftAndSeal(shortDraftOf(*r.block))
	for _, first := range []int{draftedTxs - 1, draftedTxs - 2, 0} {
		r.fromForger(replica.FrameTxAnswer, answerFrom(r.block, first))
	}
	if r.executions != 0 {
		t.Error("a third answer has completed the draft")
	}
}

func TestAMalformedShortDraftIsHostile(t *testing.T) {
	t.Parallel()
	_, block := forgeMany(t)
	for name, change := range map[string]func(*chain.ShortDraft){
		"without ids":       func(d *chain.ShortDraft) { d.IDs = nil },
		"with half an id":   func(d *chain.ShortDraft) { d.IDs = d.IDs[:48] },
		"with too many ids": func(d *chain.ShortDraft) { d.IDs = make([]byte, 32*(chain.MaxBlockTxs+1)) },
		"with transactions": func(d *chain.ShortDraft) { d.Block = chain.Encode(block) },
		"without a block":   func(d *chain.ShortDraft) { d.Block = nil },
	} {
		d := shortDraftOf(*block)
		change(d)
		err := newFollower(t).replica.HandleFrame("forger", peerKey.Public(), replica.FrameShortDraft, chain.Encode(d))
		if !errors.Is(err, replica.ErrHostile) {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}

func TestAShortDraftOfTheNextHeightIsKept(t *testing.T) {
	t.Parallel()
	blocks := history(t, 2)
	second := &blocks[1].block
	r := &receiver{machine: newFollower(t), t: t, block: second}
	r.fromForger(replica.FrameShortDraft, shortDraftOf(*second))
	r.fromForger(replica.FrameSeal, &chain.Seal{Height: 2, BlockHash: second.Header.Hash(), Signature: second.Signature})

	must(t, r.replica.ApplyCertified(blocks[0].raw(), blocks[0].rawCert()))
	r.wantRequests(1)
	r.fromForger(replica.FrameTxAnswer, answerFrom(second, 0))
	if !holdsProposal(t, r.machine) {
		t.Error("it lacks the proposal")
	}
}

func TestAForgerAnswersEachPeerTwiceUntilTheNextHeightEnds(t *testing.T) {
	t.Parallel()
	m, block := forgeMany(t)
	answers := func(root chain.Hash, peers ...string) int {
		m.given = nil
		for _, peer := range peers {
			request := chain.TxRequest{TxRoot: root, Wanted: bytes.Repeat([]byte{0xff}, 100)}
			must(t, m.replica.HandleFrame(peer, chain.PublicKey{1}, replica.FrameTxRequest, chain.Encode(&request)))
		}
		return bytes.Count(m.given, []byte{replica.FrameTxAnswer})
	}

	if got := answers(chain.Hash{1}, "a"); got != 0 {
		t.Errorf("%d answers about an unknown draft", got)
	}
	if got := answers(block.Header.TxRoot, "a", "a", "a", "b"); got != 3 {
		t.Errorf("%d answers to three requests of one peer and one of another, want 3", got)
	}
	var crowd []string
	for i := range 300 {
		crowd = append(crowd, strconv.Itoa(i))
	}
	if got := answers(block.Header.TxRoot, crowd...); got != 254 {
		t.Errorf("%d more peers were answered, want 256 in all", got)
	}

	must(t, m.reach(2))
	if got := answers(block.Header.TxRoot, "b"); got != 0 {
		t.Errorf("%d answers about a draft of two heights ago", got)
	}
}

// FuzzShortDraft gives a node any short draft and answers of the forger, and then the seal of the true block. It blames
// the sender or says nothing, executes at most one block, and still takes the true one.
func FuzzShortDraft(f *testing.F) {
	_, block := forgeMany(f)
	draft, all := chain.Encode(shortDraftOf(*block)), chain.Encode(answerFrom(block, 0))
	f.Add(draft, chain.Encode(answerFrom(block, 8)), all)
	f.Add(draft, []byte{}, chain.Encode(&chain.TxAnswer{Request: chain.TxRequest{TxRoot: block.Header.TxRoot}}))
	f.Add([]byte{}, all, all)

	f.Fuzz(func(t *testing.T, draft, first, second []byte) {
		r := &receiver{machine: newFollower(t), t: t, block: block}
		r.gossip(8)
		_, seal := draftOf(*block)
		kinds := []byte{replica.FrameShortDraft, replica.FrameTxAnswer, replica.FrameSeal, replica.FrameTxAnswer}
		for i, payload := range [][]byte{draft, first, seal, second} {
			err := r.replica.HandleFrame("forger", peerKey.Public(), kinds[i], payload)
			if err != nil && !errors.Is(err, replica.ErrHostile) {
				t.Fatalf("a frame of kind %d is refused without blame: %v", kinds[i], err)
			}
		}
		if r.executions > 1 {
			t.Fatalf("it has executed %d blocks", r.executions)
		}

		r.fromForger(replica.FrameProposal, &chain.SignedProposal{
			Height: 1, ValidRound: -1, BlockHash: block.Header.Hash(), Block: chain.Encode(block),
		})
		if !holdsProposal(t, r.machine) || r.replica.Err() != nil {
			t.Fatalf("it lacks the true proposal; its error is %v", r.replica.Err())
		}
	})
}
