package replica_test

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/mempool"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
)

const (
	epoch = 1_800_000_000_000 // Unix milliseconds
	keep  = "validator"       // the signer's directory
)

// The only validator of the network, and who has its money.
var (
	account      = keys.FromSeed([32]byte{1})
	consensusKey = keys.FromSeed([32]byte{2})
	vrfKey       = keys.FromSeed([32]byte{3})
	peerKey      = keys.FromSeed([32]byte{4})
	faucet       = keys.FromSeed([32]byte{5})
)

var genesis = func() *chain.Genesis {
	params := chain.DefaultParams()
	params.Staking.MinStake = 1
	params.MaxIdle = 0 // a block when there is a transaction, and at no other time
	return &chain.Genesis{
		ChainID: "replica", Time: epoch - 1000, Params: params,
		Accounts: []chain.GenesisAccount{{Address: faucet.Public(), Balance: 1 << 40}},
		Validators: []chain.GenesisValidator{{Address: account.Public(), Keys: chain.ValidatorKeys{
			Consensus: consensusKey.Public(), VRF: vrfKey.Public(), Peer: peerKey.Public(),
		}}},
		Bonds: []chain.GenesisBond{{Staker: faucet.Public(), Validator: account.Public(), Amount: 1_000_000}},
	}
}()

// known are signatures that were found good in one of many lives, and are the
// same in the others.
var known = keys.NewSignatureCache(1 << 17)

var must = require.NoError

// slot is where a validator may sign one thing only.
type slot struct {
	kind          byte
	height, round uint64
}

// recorder stands for the network: it keeps the time, and records what the
// validator has sent over all restarts.
type recorder struct {
	logger *slog.Logger // may be nil

	other   chain.Address // the account of a machine that is not the validator; zero: none
	upgrade replica.Upgrade
	begun   bool // the setting --chain-begun

	logBytes int64      // the largest consensus log; 0: as usual
	mu       sync.Mutex // a crash may be found by a goroutine of the store
	now      uint64
	slow     uint64 // passes with each look at the clock
	setBack  uint64 // how far the machine's clock was set back
	slots    map[slot]chain.Hash
	blocks   map[uint64]chain.Hash // that a released precommit made final
	decided  uint64                // the highest block acknowledged as durable

	proposed   chain.SignedProposal // the last
	lastState  chain.VoteState      // the last
	violations []string

	peers *scriptedPeers // the other validators; nil: there are none
}

func newRecorder() *recorder {
	return &recorder{now: epoch, slots: map[slot]chain.Hash{}, blocks: map[uint64]chain.Hash{}}
}

// fork copies the recorder for another continuation of the scenario.
func (w *recorder) fork() *recorder {
	w.mu.Lock()
	defer w.mu.Unlock()
	f := &recorder{now: w.now, slots: maps.Clone(w.slots), blocks: maps.Clone(w.blocks), decided: w.decided}
	if w.peers != nil {
		f.peers = w.peers.fork(f)
	}
	return f
}

// found notes the height at which a life begins: the API reports it, and a crash in that life may come right after the next
// block is durable.
func (w *recorder) found(height uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.decided = max(w.decided, height)
}

func (w *recorder) clock() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.now += w.slow
	return w.now
}

func (w *recorder) violate(format string, args ...any) {
	w.violations = append(w.violations, fmt.Sprintf(format, args...))
}

// record takes a frame that left the validator.
func (w *recorder) record(kind byte, payload []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var s slot
	var what chain.Hash
	switch kind {
	case replica.FrameVote:
		var v chain.SignedVote
		if err := chain.Decode(payload, &v, 1024); err != nil {
			w.violate("a vote nobody can read: %v", err)
			return
		}
		if w.peers != nil {
			if v.Validator == account.Public() {
				w.peers.checkLock(&v.Vote)
			}
			w.peers.recordVote(peerKey.Public(), v)
		}
		if v.Validator != account.Public() {
			return // one of another's, that a peer lacked
		}
		s, what = slot{byte(v.Vote.Kind), v.Vote.Height, v.Vote.Round}, v.Vote.BlockHash
		if w.peers == nil && v.Vote.Kind == chain.Precommit && !what.IsZero() {
			// Alone it is more than two thirds: its precommit is a decision.
			w.final(v.Vote.Height, what)
		}
	case replica.FrameProposal:
		var p chain.SignedProposal
		if err := chain.Decode(payload, &p, chain.MaxProposalBytes); err != nil {
			w.violate("a proposal nobody can read: %v", err)
			return
		}
		if w.peers != nil && !w.peers.recordProposal(peerKey.Public(), p) {
			return // one of another's, that a peer lacked
		}
		w.proposed = p
		s, what = slot{'p', p.Height, p.Round}, chain.Sum(p.BlockHash[:], chain.Uint64(uint64(p.ValidRound)))
	case replica.FrameState:
		if err := chain.Decode(payload, &w.lastState, chain.MaxVoteStateBytes); err != nil {
			w.violate("a vote state nobody can read: %v", err)
		}
		return
	default:
		return
	}
	if before, ok := w.slots[s]; ok && before != what {
		w.violate("two messages of kind %d for height %d round %d", s.kind, s.height, s.round)
	}
	w.slots[s] = what
}

func (w *recorder) final(height uint64, hash chain.Hash) {
	if before, ok := w.blocks[height]; ok && before != hash {
		w.violate("height %d is final with block %s and with %s", height, before.Short(), hash.Short())
	}
	w.blocks[height] = hash
}

func (w *recorder) durable(d replica.FinalBlock) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.final(d.Block.Header.Height, d.Hash)
	w.decided = d.Block.Header.Height
}

// machine is one life of the validator on a disk.
type machine struct {
	w       *recorder
	genesis *chain.Genesis
	store   *store.Store
	signer  *signer.Signer
	replica *replica.Replica
	timers  []alarm
	given   []byte   // the kinds of frames that went to one peer alone
	givenTo []string // and those peers
	halted  string   // the reason,
	message string   // and the same for people
	bulk    int      // how many transfers pay makes; 0: one

	executions      int
	duringExecution func() // stands for the goroutines that fill the pool; may be nil
	drops           []drop
}

// drop is a transaction that has left the pool without being in a block.
type drop struct {
	why     chain.RefusalCode
	decided uint64 // the height of the store then
}

func (m *machine) executed(time.Duration) {
	m.executions++
	if m.duringExecution != nil {
		m.duringExecution()
	}
}

func (m *machine) dropped(_ *mempool.Tx, why chain.RefusalCode) {
	tip, _ := m.store.Tip() // 0 if the disk fails
	m.drops = append(m.drops, drop{why: why, decided: tip.Height})
}

type alarm struct {
	at uint64
	t  consensus.Timer
}

func noUpgrade() replica.Upgrade { return replica.Upgrade{} }

// boot opens the validator, or a follower when self is false, on a disk.
func boot(fsys vfs.FS, w *recorder, self bool) (*machine, error) {
	return bootInto(genesis, fsys, w, self)
}

// bootInto is boot in the network of a genesis.
func bootInto(genesis *chain.Genesis, fsys vfs.FS, w *recorder, self bool) (m *machine, err error) {
	m = &machine{w: w, genesis: genesis}
	m.at(w.clock() + 321) // a later life forges other blocks, even of the same transactions
	cfg := replica.Config{Genesis: genesis, FS: fsys, WALDir: "wal", WALBytes: w.logBytes}
	cfg.Logger = cmp.Or(w.logger, slog.New(slog.DiscardHandler))
	cfg.Signatures = known
	cfg.Upgrade = func() replica.Upgrade { return w.upgrade }
	cfg.ChainBegun = func() bool { return w.begun }
	cfg.Pool.OnDrop = m.dropped
	cfg.Ports = replica.Ports{
		Now:           func() uint64 { return w.clock() - w.setBack },
		Uptime:        w.clock,
		SetTimer:      func(t consensus.Timer, after uint64) { m.timers = append(m.timers, alarm{w.clock() + after, t}) },
		Broadcast:     w.record,
		BroadcastSeal: func(_, proposal []byte) { w.record(replica.FrameProposal, proposal) },
		Send: func(peer string, kind byte, payload []byte) {
			m.givenTo = append(m.givenTo, peer)
			m.given = append(m.given, kind)
			w.record(kind, payload)
		},
	}
	cfg.Observer = replica.Observer{
		Clock: time.Now, Executed: m.executed,
		Decided: w.durable, Equivocated: func(*chain.Evidence) {}, Halted: func(reason, message string) { m.halted, m.message = reason, message },
	}
	m.store, err = store.Open(fsys, "db", store.Options{Genesis: genesis.Hash(), MemTableBytes: 64 << 10, CacheBytes: 1 << 20, TreeCacheBytes: 1 << 20, TreeBufferHeights: 2})
	if err != nil {
		return nil, fmt.Errorf("open the store: %w", err)
	}
	if m.signer, err = signer.Open(fsys, keep); err != nil {
		return nil, fmt.Errorf("open the signer: %w", err)
	}
	if cfg.Signer = m.signer; self {
		cfg.Self = account.Public()
	} else {
		cfg.Self = w.other
	}
	cfg.Store = m.store
	if m.replica, err = replica.Open(cfg); err != nil {
		return nil, fmt.Errorf("open the replica: %w", err)
	}
	return m, nil
}

// close ends the process in order.
func (m *machine) close() error {
	return errors.Join(m.replica.Close(), m.signer.Close(), m.store.Close())
}

// pass lets time pass, in milliseconds, with a tick every 50.
func (m *machine) pass(ms uint64) {
	for end := m.w.clock() + ms; m.w.clock() < end; {
		next := m.w.clock() + 50
		i := -1
		for j, a := range m.timers {
			if a.at <= next && (i < 0 || a.at < m.timers[i].at) {
				i = j
			}
		}
		if i < 0 {
			m.at(next)
			m.replica.Tick()
			continue
		}
		a := m.timers[i]
		m.timers = slices.Delete(m.timers, i, i+1)
		m.at(a.at)
		m.replica.Timer(a.t)
	}
}

func (m *machine) at(now uint64) {
	m.w.mu.Lock()
	defer m.w.mu.Unlock()
	m.w.now = max(m.w.now, now)
}

// pay gives the validator work.
func (m *machine) pay() error {
	for range max(m.bulk, 1) {
		if err := m.transfer(); err != nil {
			return err
		}
	}
	m.replica.PoolChanged()
	return nil
}

func (m *machine) transfer() error {
	nonce, err := m.replica.Pool().NextNonce(faucet.Public())
	if err != nil {
		return err
	}
	tx := chain.Tx{Kind: chain.TxTransfer, From: faucet.Public(), Nonce: nonce, To: account.Public(), Amount: 7, Fee: m.genesis.Params.MinFee}
	if m.bulk > 0 {
		tx.Memo = make([]byte, chain.MaxMemoBytes)
	}
	_, err = m.replica.Pool().Add(chain.Encode(&chain.SignedTx{Tx: tx, Signature: faucet.Sign(chain.TxMessage(m.genesis.Hash(), &tx))}))
	return err
}

func (m *machine) height() uint64 { return m.replica.View().Height }

// reach works until a height is decided, for at most a minute of its time.
func (m *machine) reach(height uint64) error {
	for range 120 {
		if err := m.replica.Err(); err != nil {
			return err
		}
		if m.height() >= height {
			return nil
		}
		if m.replica.Pool().Executable() == 0 {
			if err := m.pay(); err != nil {
				return err
			}
		}
		m.pass(500)
	}
	return fmt.Errorf("it stays at height %d, want %d", m.height(), height)
}

// newDisk is a disk with a fresh validator on it.
func newDisk(t *testing.T) *vfs.MemFS {
	t.Helper()
	mem := vfs.NewCrashableMem()
	must(t, signer.Create(mem, keep, consensusKey, vrfKey))
	return mem
}
