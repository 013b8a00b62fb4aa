package replica

import (
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/signer"
)

// lateValidator has precommitted at the Uptime 0, and its votes were late for long enough.
func lateValidator(signing, committing uint64) *heldVotes {
	h := &heldVotes{}
	for range 64 {
		h.noteSignature(signer.Precommit, signing, 0)
		h.committing.add(committing)
	}
	for range lateBlocks {
		h.noteCertificates(true, false)
	}
	return h
}

func TestHeldVotesWaitForTwoSyncsOfTheFasterKind(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ signing, committing, want uint64 }{
		"the disk is slow":       {30, 30, 60},
		"the blocks are large":   {1, 200, 0},
		"both are slow":          {20, 200, 40},
		"the disk is ordinary":   {5, 5, 0},
		"the disk has recovered": {30, 0, 0},
	} {
		if got := lateValidator(c.signing, c.committing).delay(0); got != c.want {
			t.Errorf("%s: the delay is %d ms, want %d", name, got, c.want)
		}
	}
}

func TestHeldVotesNeedVotesThatWereLateInARow(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*heldVotes){
		"a forger has used its vote": func(h *heldVotes) { h.noteCertificates(true, true) },
		"the others have waited":     func(h *heldVotes) { h.release() },
	} {
		h := lateValidator(30, 30)
		end(h)
		for range lateBlocks - 1 {
			h.noteCertificates(true, false)
			h.noteCertificates(false, false) // it has fetched the block
		}
		if h.delay(0) > 0 {
			t.Errorf("%s: it holds votes back after %d late ones", name, lateBlocks-1)
		}
		if h.noteCertificates(true, false); h.delay(0) == 0 {
			t.Errorf("%s: it holds no votes back after %d late ones", name, lateBlocks)
		}
	}
}

// The commit of a block, or the stop of the signer, may be waiting for space. The votes must not take its place.
func TestHeldVotesWaitWhileTheDiskIsFull(t *testing.T) {
	t.Parallel()
	var timers []consensus.Timer
	commit, vote := []consensus.Effect{consensus.Decide{}}, []consensus.Effect{consensus.SignVote{}}
	r := &Replica{core: consensus.New(consensus.Config{}), diskFull: true, stalled: commit, held: heldVotes{effects: vote}}
	r.cfg.Ports.SetTimer = func(timer consensus.Timer, _ uint64) { timers = append(timers, timer) }

	r.Timer(r.releaseTimer())
	if !reflect.DeepEqual(r.stalled, commit) || !reflect.DeepEqual(r.held.effects, vote) {
		t.Errorf("%v waits for space, and %v is held back", r.stalled, r.held.effects)
	}
	if !slices.Equal(timers, []consensus.Timer{r.releaseTimer()}) {
		t.Errorf("got the timers %v, want another release", timers)
	}
}

// Whenever the delay begins and ends, the log and the signer get what the core has asked for, in its order.
func TestHeldVotesKeepTheOrderOfRecordsAndSignatures(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		h := lateValidator(30, 30)
		var asked, performed []consensus.Effect
		timerIsSet := false

		for i := range uint64(rapid.IntRange(1, 20).Draw(t, "steps")) {
			record := consensus.Persist{Record: consensus.Record{Height: i}}
			step := rapid.SampledFrom([][]consensus.Effect{
				{record, consensus.SignVote{Vote: chain.Vote{Round: i}}}, {record, consensus.SignProposal{Round: i}}, nil,
			}).Draw(t, "step")
			asked = append(asked, step...)

			other := consensus.Build{Round: i}
			now := rapid.SampledFrom([]uint64{0, longestPause}).Draw(t, "now")
			perform, releaseAfter := h.filter(append(step, other), now)
			if len(perform) == 0 || perform[len(perform)-1] != other {
				t.Fatalf("an effect that needs no sync waits: got %v", perform)
			}
			performed = append(performed, slices.Delete(perform, len(perform)-1, len(perform))...)

			timerIsSet = timerIsSet || releaseAfter > 0
			if timerIsSet && rapid.Bool().Draw(t, "timer fires") {
				performed, timerIsSet = append(performed, h.release()...), false
				h.late = lateBlocks
			}
		}

		if timerIsSet {
			performed = append(performed, h.release()...)
		}
		if !reflect.DeepEqual(performed, asked) {
			t.Fatalf("performed %v, want %v", performed, asked)
		}
	})
}
