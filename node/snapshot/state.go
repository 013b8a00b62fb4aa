package snapshot

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
)

// offeredManifest is a manifest with the peers that sent it.
type offeredManifest struct {
	hash     chain.Hash // of its encoding
	manifest *Manifest
	peers    map[string]bool
	stake    uint64 // of the validators among them
}

// findManifest asks for manifests and for the block, and chooses a manifest.
func (e *Engine) findManifest() {
	e.askOffers()
	e.askManifests()
	if e.result.Block == nil {
		if peer, ok := e.pick(AskBlock, 0, func(s *peerScore) bool { return s.hasBlock(e.height) }); ok {
			e.ask(peer, Request{Kind: AskBlock, Height: e.height})
		}
		return
	}
	if len(e.manifests) == 0 {
		if e.now-e.entered > hedgeAfter && !e.awaitingManifests() {
			e.giveUp("no peer has a manifest of it that matches the chain")
		}
		return
	}
	best := slices.MaxFunc(slices.Collect(maps.Values(e.manifests)), (*offeredManifest).compare)
	if !e.result.Set.BlockingMinority(best.stake) && e.now-e.entered < manifestWait && e.awaitingManifests() {
		e.lastProblem = "waiting until validators with a third of the stake give the same manifest"
		return
	}
	rules := e.rules(best.manifest.Seed)
	if err := rules.VerifyHeader(e.decoded); err != nil { // the forger did not win with that seed
		e.reject(best, err)
		return
	}
	e.chosen, e.result.Seed = best, best.manifest.Seed
	e.enter(FetchingChunks)
}

// compare orders by the stake, then by the number of the peers that sent a manifest.
func (m *offeredManifest) compare(other *offeredManifest) int {
	return cmp.Or(cmp.Compare(m.stake, other.stake), cmp.Compare(len(m.peers), len(other.peers)), bytes.Compare(other.hash[:], m.hash[:]))
}

// awaitingManifests reports whether a peer that offers the height has yet to give its manifest.
func (e *Engine) awaitingManifests() bool {
	return slices.ContainsFunc(e.peers, func(p Peer) bool {
		s := e.score(p.ID)
		return s.offering || e.offers(s) && !s.gaveManifest
	})
}

// askManifests asks the peers that offer the height and have not sent its manifest.
//
// It also asks those that have had no request for a while, as during a long transfer: they would release the state. Only the
// request matters then, so it does not wait until the peer is free, or for the last answer.
func (e *Engine) askManifests() {
	for _, p := range e.peers {
		s := e.score(p.ID)
		isPending := func(q *Request) bool { return q.Kind == AskManifest && q.Peer == p.ID }
		isMissing := e.offers(s) && !s.gaveManifest && s.manifestAfter <= e.now
		isIdle := s.gaveManifest && e.now >= s.asked+keepInterval
		switch {
		case isIdle:
			e.tracker.Cancel(isPending)
			e.ask(p.ID, Request{Kind: AskManifest, Height: e.height, Limit: smallManifestBytes})
		case isMissing && e.mayAsk(s) && len(e.tracker.Wanted(isPending)) == 0 && e.mayAwaitManifest(p):
			e.ask(p.ID, Request{Kind: AskManifest, Height: e.height, Limit: e.manifestLimit()})
		}
	}
}

// manifest accepts a manifest, or the time after which to ask again.
func (e *Engine) manifest(q *Request, raw []byte) error {
	if q.Height != e.height || e.phase < FetchingManifest {
		return nil
	}
	a, err := decodeAnswer(raw)
	if err != nil {
		return err
	}
	s := e.score(q.Peer)
	if a.Wait > 0 {
		s.manifestAfter = e.now + time.Duration(a.Wait)*time.Millisecond
		return nil
	}
	m, err := DecodeManifest(a.Manifest)
	if err != nil {
		return err
	}
	hash := chain.Sum(a.Manifest)
	if m.Block != e.result.Hash || e.rejected[hash] {
		return fmt.Errorf("%w: %s, of block %s and not %s", ErrFalse, hash.Short(), m.Block.Short(), e.result.Hash.Short())
	}
	if s.gaveManifest {
		return nil // one for each peer, or a liar could fill the memory
	}
	if m.Bytes > e.largestState() {
		e.refuseTooLarge(s, m.Bytes)
		return nil
	}

	offered := e.manifests[hash]
	if offered == nil {
		offered = &offeredManifest{hash: hash, manifest: m, peers: map[string]bool{}}
		e.manifests[hash] = offered
	}
	s.gaveManifest = true
	if !offered.peers[q.Peer] {
		offered.peers[q.Peer] = true
		for _, p := range e.peers {
			if i, ok := e.result.Set.ByPeer(p.Key); ok && p.ID == q.Peer {
				offered.stake += e.result.Set.At(i).Stake
			}
		}
	}
	return nil
}

// block accepts the block of the height. The header is verified already, and commits to the body.
func (e *Engine) block(raw []byte) error {
	if e.phase != FetchingManifest || e.result.Block != nil {
		return nil
	}
	b, err := chain.DecodeBlock(raw, chain.MaxBlockBytes)
	if err != nil {
		return err
	}
	if hash := b.Header.Hash(); hash != e.result.Hash {
		return fmt.Errorf("it brought block %s, not %s", hash.Short(), e.result.Hash.Short())
	}
	i, ok := e.result.Set.Index(b.Header.Forger)
	if !ok || !keys.Verify(e.result.Set.At(i).Keys.Consensus, chain.HeaderMessage(e.cfg.Genesis, e.result.Hash), b.Signature) {
		return errors.New("the forger's signature is wrong")
	}
	ids := make([]chain.Hash, len(b.Txs))
	for i, tx := range b.Txs {
		t, err := chain.DecodeTx(tx)
		if err != nil {
			return err
		}
		ids[i] = t.Tx.ID()
	}
	e.decoded, e.result.Block, e.result.TxIDs, e.progress = b, raw, ids, e.now
	e.cancelRivals(AskBlock, 0)
	return nil
}

// rules are those of the height, with the seed that a manifest claims for the block's lottery.
func (e *Engine) rules(seed chain.Hash) consensus.Rules {
	return consensus.Rules{Genesis: e.cfg.Genesis, Height: e.result.Height, Set: e.result.Set, Seed: seed}
}

// reject gives up a manifest and blames all peers that sent it.
func (e *Engine) reject(m *offeredManifest, err error) {
	e.rejected[m.hash] = true
	delete(e.manifests, m.hash)
	for _, p := range e.peers {
		if m.peers[p.ID] {
			e.blame(p.ID, fmt.Errorf("%w: %s of height %d: %w", ErrFalse, m.hash.Short(), e.height, err))
		}
	}
}

// load is the state being imported.
type load struct {
	sink     Sink
	imported int            // chunks
	held     map[int][]byte // checked, and not imported yet
	last     []byte         // the last key imported
	system   []byte         // the value with height and seed
	bytes    uint64
}

// loadChunks asks for chunks, imports one, and ends when all were.
func (e *Engine) loadChunks() error {
	e.askOffers()
	e.askManifests()
	if e.load.sink == nil {
		sink, err := e.cfg.Ports.Sink()
		if err != nil {
			return fmt.Errorf("begin to import the state of height %d: %w", e.height, err)
		}
		e.load = load{sink: sink, held: map[int][]byte{}}
	}
	if err := e.importNext(); err != nil {
		return err
	}
	if e.phase != FetchingChunks {
		return nil
	}
	if e.load.imported == e.chosen.manifest.Chunks() {
		return e.finish()
	}
	e.askChunks()
	e.next = e.now + loadInterval
	if e.load.held[e.load.imported] != nil {
		e.next = e.now
	}
	return nil
}

// importNext imports the next chunk, if it is here.
func (e *Engine) importNext() error {
	l := &e.load
	raw := l.held[l.imported]
	if raw == nil {
		return nil
	}
	delete(l.held, l.imported)
	l.bytes += uint64(len(raw))
	if claimed := e.chosen.manifest.Bytes; l.bytes > claimed { // only so many are known to fit
		return e.rejectState(fmt.Errorf("the state has more than the %d bytes that the manifest says", claimed))
	}

	var own error
	last, err := DecodeChunk(raw, l.last, func(key, value []byte) error {
		if bytes.Equal(key, ledger.SystemKey()) {
			l.system = bytes.Clone(value)
		}
		own = l.sink.Add(key, value)
		return own
	})
	if own != nil {
		return fmt.Errorf("import the state of height %d: %w", e.height, own)
	}
	if err != nil { // its hash is the one in the manifest, which therefore is false
		return e.rejectState(err)
	}
	l.last, e.progress, e.arrived = last, e.now, 0
	l.imported++
	return nil
}

// askChunks asks for the chunks that come next.
func (e *Engine) askChunks() {
	l := &e.load
	end := min(l.imported+Window, e.chosen.manifest.Chunks())
	for i := l.imported; i < end; i++ {
		index := uint64(i)
		if l.held[i] != nil || i > l.imported && len(e.tracker.Wanted(asksFor(AskChunk, index))) > 0 {
			continue // only what is next is worth asking a second peer for
		}
		if peer, ok := e.pick(AskChunk, index, func(s *peerScore) bool { return e.chosen.peers[s.Peer] }); ok {
			e.ask(peer, Request{Kind: AskChunk, Height: e.height, Index: index})
		}
	}
}

// chunk accepts a chunk.
func (e *Engine) chunk(q *Request, raw []byte) error {
	i := int(q.Index)
	if e.phase != FetchingChunks || q.Height != e.height || i < e.load.imported || i >= e.load.imported+Window {
		return nil
	}
	if len(raw) > MaxChunkBytes || chain.Sum(raw) != e.chosen.manifest.Sum(i) {
		return fmt.Errorf("chunk %d is not the one that the manifest lists", i)
	}
	e.load.held[i] = raw
	e.score(q.Peer).penalty.Failures = 0 // what it offers is real
	e.cancelRivals(AskChunk, q.Index)
	return nil
}

// rejectState gives up the chosen manifest: it lists a state that is not the chain's.
func (e *Engine) rejectState(err error) error {
	m := e.chosen
	e.err = e.abortImport()
	e.tracker.Cancel(func(q *Request) bool { return q.Kind == AskChunk })
	e.chosen = nil
	e.reject(m, err)
	e.enter(FetchingManifest)
	return e.err
}

var errRoot = errors.New("the root of the state is not the one in the block")

// finish builds the tree, compares its root, and commits the state.
func (e *Engine) finish() error {
	root, err := e.load.sink.Build(e.height)
	if err != nil {
		return fmt.Errorf("build the tree of the state of height %d: %w", e.height, err)
	}
	if root != e.result.Header.State {
		return e.rejectState(fmt.Errorf("%w: %s, not %s", errRoot, root.Short(), e.result.Header.State.Short()))
	}
	if err := e.checkSystem(); err != nil {
		return e.rejectState(err)
	}
	if err := e.load.sink.Commit(e.result); err != nil {
		return fmt.Errorf("make the state of height %d that of this node: %w", e.height, err)
	}
	e.load.sink = nil
	e.phase, e.next = Done, never
	return nil
}

// checkSystem compares the rest of the manifest with the state: the seed after the block, and the size.
func (e *Engine) checkSystem() error {
	if claimed := e.chosen.manifest.Bytes; e.load.bytes != claimed {
		return fmt.Errorf("the state has %d bytes, the manifest says %d", e.load.bytes, claimed)
	}
	rules := e.rules(e.result.Seed)
	return CheckSystem(e.load.system, &rules, e.result.Header)
}

// CheckSystem verifies the seed of a manifest. system is the value of [ledger.SystemKey] in the state after a header, and
// rules have that seed.
func CheckSystem(system []byte, rules *consensus.Rules, header *chain.Header) error {
	var s ledger.System
	if err := chain.Decode(system, &s, 1<<10); err != nil {
		return fmt.Errorf("read the state: %w", err)
	}
	seed, err := rules.NextSeed(header)
	if err != nil {
		return err
	}
	if s.Height != header.Height || s.Seed != seed {
		return fmt.Errorf("the state is of height %d and seed %s, the manifest says %d and %s",
			s.Height, s.Seed.Short(), header.Height, seed.Short())
	}
	return nil
}
