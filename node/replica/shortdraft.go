package replica

import (
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// Nearly all transactions of a draft are in every pool already, so a short draft has only their ids. The receiver takes
// the transactions from its pool, and continues as with a whole draft.
//
// Those that it lacks are most likely on their way, and a request would send them over a slow link twice. So it waits
// while they arrive, and asks the forger for the rest. If its pool has other bytes under one of the ids, it asks for all.
// If that fails too, it requests the proposal, like any other that was lost.

const (
	// One missing transaction, and one more for every so many of the draft, are not worth waiting for.
	txsPerPromptRequest = 16
	// maxDraftWaits is how many propose timeouts a node waits for the transactions of a draft, however they trickle in.
	maxDraftWaits = 3
)

// shortDraft is a peer's short draft, until this node has all its transactions.
type shortDraft struct {
	forger    string
	forgerKey chain.PublicKey
	block     *chain.Block // with nil for each missing transaction
	ids       []chain.Hash
	seal      *chain.Seal // nil until it has arrived

	missing     int
	answers     int    // that were taken
	asked       bool   // for the missing transactions
	askedForAll bool   // because those of the pool were not the forger's
	arrivedAt   uint64 // the Uptime at which the draft came
	movedAt     uint64 // the Uptime of the last request, or at which a missing transaction last came
}

func (r *Replica) peerShortDraft(peer string, key chain.PublicKey, payload []byte) error {
	var d chain.ShortDraft
	if err := chain.Decode(payload, &d, chain.MaxProposalBytes); err != nil {
		return errors.Join(ErrHostile, err)
	}
	if err := d.Check(); err != nil {
		return errors.Join(ErrHostile, err)
	}
	if d.Height != r.core.Height() {
		r.keepEarly(d.Height, frame{peer, key, FrameShortDraft, payload})
		return nil
	}
	b, err := r.openDraft(key, d.Block)
	if b == nil {
		return err
	}
	if len(b.Txs) > 0 {
		return errors.Join(ErrHostile, errors.New("a short draft with whole transactions"))
	}

	ids := make([]chain.Hash, 0, len(d.IDs)/len(chain.Hash{}))
	for id := range slices.Chunk(d.IDs, len(chain.Hash{})) {
		ids = append(ids, chain.Hash(id))
	}
	b.Header.TxRoot = d.TxRoot
	b.Txs = make([][]byte, len(ids))

	now := r.cfg.Ports.Uptime()
	r.draft.short = &shortDraft{
		forger: peer, forgerKey: key, block: b, ids: ids, missing: len(ids), arrivedAt: now, movedAt: now,
	}
	r.completeDraft()
	return nil
}

// completeDraft takes the next step with the short draft, if there is one.
func (r *Replica) completeDraft() {
	s := r.draft.short
	if s == nil || r.err != nil || r.isPaused() {
		return
	}
	if !r.core.LacksProposal(0) {
		r.draft.short = nil
		return
	}

	if !s.askedForAll {
		r.pool.Fill(s.block.Txs, s.ids)
	}
	s.recount(r.cfg.Ports.Uptime())

	switch {
	case s.missing > 0:
		if r.isTimeToAsk(s) {
			r.askForger(s)
		}
	case s.hasForgersTxs(r.tip.params.MaxBytes):
		r.executeShortDraft(s)
	case s.askedForAll:
		r.draft.short = nil
	default:
		clear(s.block.Txs)
		s.missing = len(s.ids)
		s.askedForAll = true
		r.askForger(s)
	}
}

// recount counts the missing transactions, and notes if they have become fewer.
func (s *shortDraft) recount(now uint64) {
	missing := 0
	for _, raw := range s.block.Txs {
		if raw == nil {
			missing++
		}
	}
	if missing < s.missing {
		s.movedAt = now
	}
	s.missing = missing
}

// hasForgersTxs reports whether the transactions are those of the header. Their size is checked before they are
// hashed: a draft may name one large transaction many times.
func (s *shortDraft) hasForgersTxs(maxBytes uint64) bool {
	var size uint64
	for _, raw := range s.block.Txs {
		size += uint64(len(raw))
	}
	return size <= maxBytes && chain.MerkleRoot(s.block.Txs) == s.block.Header.TxRoot
}

func (r *Replica) isTimeToAsk(s *shortDraft) bool {
	few := s.missing <= 1+len(s.ids)/txsPerPromptRequest
	stalled := r.cfg.Ports.Uptime() >= s.movedAt+r.tip.params.ProposeTimeout/2
	leftBehind := len(r.early) > 0 // others have decided the height
	return !s.asked && (few || stalled || leftBehind)
}

// askForger requests the missing transactions.
func (r *Replica) askForger(s *shortDraft) {
	request := chain.TxRequest{TxRoot: s.block.Header.TxRoot, Wanted: make([]byte, (len(s.ids)+7)/8)}
	for i, raw := range s.block.Txs {
		if raw == nil {
			request.Wanted[i/8] |= 1 << (i % 8)
		}
	}
	s.asked = true
	s.movedAt = r.cfg.Ports.Uptime()
	r.cfg.Ports.Send(s.forger, FrameTxRequest, chain.Encode(&request))
}

// peerTxAnswer takes transactions of the short draft. An answer that does not fit is no offence: it may be late, or
// about a draft from before a restart.
func (r *Replica) peerTxAnswer(key chain.PublicKey, payload []byte) error {
	var a chain.TxAnswer
	if err := chain.Decode(payload, &a, chain.MaxTxAnswerBytes); err != nil {
		return errors.Join(ErrHostile, err)
	}
	s := r.draft.short
	if s == nil || key != s.forgerKey || a.Request.TxRoot != s.block.Header.TxRoot || s.answers == maxAnswersToOne {
		return nil
	}
	positions := wantedOf(&a.Request, len(s.ids))
	if len(positions) != len(a.Txs) {
		return nil
	}

	s.answers++
	for i, at := range positions {
		s.block.Txs[at] = a.Txs[i]
	}
	r.completeDraft()
	return nil
}

// wantedOf lists the positions that a request wants in a draft of so many transactions.
func wantedOf(request *chain.TxRequest, txs int) (positions []int) {
	for i := range min(txs, 8*len(request.Wanted)) {
		if request.Wanted[i/8]&(1<<(i%8)) != 0 {
			positions = append(positions, i)
		}
	}
	return positions
}

func (r *Replica) executeShortDraft(s *shortDraft) {
	r.draft.short = nil
	r.executeDraft(s.block, s.ids, s.arrivedAt)
	if s.seal == nil {
		return
	}
	if err := r.sealDraft(s.seal); err != nil { // the frame that is being handled may be another peer's
		r.log.Debug("early seal refused", "peer", s.forger, "error", err)
	}
}

// awaitsDraftTxs reports whether transactions of a short draft are still expected. Meanwhile the node neither votes
// against the block nor requests all of it.
func (r *Replica) awaitsDraftTxs() bool {
	s := r.draft.short
	if s == nil {
		return false
	}
	now, timeout := r.cfg.Ports.Uptime(), r.tip.params.ProposeTimeout
	return now < s.movedAt+timeout && now < s.arrivedAt+maxDraftWaits*timeout
}
