package reference

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/stake"
)

// Ledger is the state of a chain after a block: section 14 of docs/protocol.md.
type Ledger struct {
	Version uint64 // of the rules of the last block
	Height  uint64
	Time    uint64
	Seed    chain.Hash // of Height
	Supply  Int        // all there is: see [Ledger.Sum]
	// Params are those of the last block, and Next those that the next one obeys.
	Params, Next chain.Params

	Accounts   map[chain.Address]*Account
	Validators map[chain.Address]*Validator
	Bonds      map[Bonding]*Bond

	// Members is the latest set. It acts once those before it have ended.
	Members map[chain.Address]bool
	// Sets are the set of Height and those to come, each from a height on.
	Sets []SetFrom

	Queue []UnbondingEntry // all stake that ever left; entries before First are paid
	First int
	// Blocks below Past are older than the unbonding time. Past becomes Mark once it is that old, by MarkTime.
	Past, Mark, MarkTime uint64

	Votes map[chain.Address]Vote // for decisions, by voter; nil before the first

	// From version 3 on.
	Pot      Int                          // minted, and not yet the income of a block
	Keys     map[chain.Address]chain.Keys // of the accounts that have changed theirs
	Tickets  map[Ticket]TicketUse
	Assets   map[chain.AssetID]Asset
	Holdings map[Holder]Holding

	// From version 4 on.
	Invoices map[chain.Hash]InvoiceUse

	genesis  chain.Hash
	periods  uint64 // of ten seconds, for which the block at hand mints
	fees     Int    // of the transactions of the block at hand
	evidence uint64 // the first height of which the block at hand takes evidence: E

	parent     chain.Hash // of the last block
	emptyUntil uint64     // the last height in which a recovery allows no transactions
	// recovered has the weights that a recovery gave to members. Each holds until a transaction of staking names the
	// member, or it enters again.
	recovered map[chain.Address]Int
}

// Account is what an account has.
type Account struct {
	Balance Int
	Nonce   uint64 // of its last transaction without a ticket
	Serial  uint64 // how often its keys were changed
}

// Validator is the state of a registered validator.
type Validator struct {
	Keys       chain.ValidatorKeys
	Bonded     Int // base units that count for it
	Shares     Int // of which they consist
	Registered uint64
	JailedAt   uint64 // 0: it is not
	Forged     uint64 // blocks
	Missed     uint64 // first rounds in a row
	Suspended  bool
	Due        Int // earned for its stakers, and not yet paid out
	Earned     Int // by one share since the genesis, in parts of 2^64, modulo 2^128
}

// Bonding names a bond.
type Bonding struct{ Validator, Staker chain.Address }

// Bond is what a staker has of a validator.
type Bond struct {
	Shares Int
	Seen   Int // what a share had earned when the bond was last paid
}

// UnbondingEntry is stake that will be paid back to its staker.
type UnbondingEntry struct {
	Height            uint64 // of the block in which it left
	Staker, Validator chain.Address
	Amount            Int
}

// Vote is a member's vote for a decision.
type Vote struct {
	For        chain.Hash
	ValidUntil uint64
}

// SetFrom is a validator set and the first height in which it acts.
type SetFrom struct {
	From uint64
	Set  *stake.Set
}

// Open begins the ledger of a chain.
func Open(g *chain.Genesis) (*Ledger, error) {
	b := &Ledger{
		genesis: g.Hash(), Version: 1, Time: g.Time, Seed: stake.GenesisSeed(g.Hash()), Params: g.Params, Next: g.Params,
		Accounts: map[chain.Address]*Account{}, Validators: map[chain.Address]*Validator{},
		Bonds: map[Bonding]*Bond{}, Members: map[chain.Address]bool{}, MarkTime: g.Time,
		Keys: map[chain.Address]chain.Keys{}, Tickets: map[Ticket]TicketUse{},
		Assets: map[chain.AssetID]Asset{}, Holdings: map[Holder]Holding{}, Invoices: map[chain.Hash]InvoiceUse{},
	}
	if g.Params.Staking != (chain.StakingParams{}) {
		b.Version = 2
	}
	for _, a := range g.Accounts {
		b.account(a.Address).Balance = N(a.Balance)
	}
	for _, v := range g.Validators {
		b.Validators[v.Address] = &Validator{Keys: v.Keys}
	}
	for _, bond := range g.Bonds {
		b.payEarned(bond.Staker, bond.Validator)
		if err := b.bond(bond.Staker, bond.Validator, N(bond.Amount)); err != nil {
			return nil, err
		}
	}
	for a, v := range b.Validators {
		if !v.Bonded.IsZero() && !v.Bonded.Less(N(b.Next.Staking.MinStake)) {
			b.Members[a] = true
		}
	}
	if len(b.Members) > room(&b.Next) {
		return nil, fmt.Errorf("the genesis has %d validators with stake, and a set has room for %d", len(b.Members), room(&b.Next))
	}
	b.Supply = b.Sum()
	b.Sets = []SetFrom{{1, b.latest()}}
	return b, nil
}

// Add applies the next block. After an error the ledger is unusable: one transaction that cannot be applied makes its block invalid.
func (b *Ledger) Add(block *chain.Block) error {
	r := block.Recovery()
	if r != nil && b.Version == 1 {
		return fmt.Errorf("block %d has a recovery record, and its parent has version 1", block.Header.Height)
	}

	b.open(&block.Header)
	evidence := block.Evidence
	if r != nil {
		if err := b.recoverChain(r, &block.Header); err != nil {
			return fmt.Errorf("block %d, recovery record: %w", b.Height, err)
		}
		evidence = nil
	}
	if b.Height <= b.emptyUntil && len(block.Txs) > 0 {
		return fmt.Errorf("block %d has transactions, and a recovery allows none up to block %d", b.Height, b.emptyUntil)
	}
	b.parent = block.Header.Parent

	b.payQueue()
	for _, raw := range evidence {
		e, err := chain.DecodeEvidence(raw)
		if err != nil {
			return err
		}
		if err := b.punish(e); err != nil {
			return err
		}
	}
	for i, raw := range block.Txs {
		if err := b.apply(raw, i); err != nil {
			return fmt.Errorf("block %d, transaction %d: %w", b.Height, i, err)
		}
	}
	b.earn(block.Header.Forger)
	b.miss(&block.Header, block.Certificate)
	b.changeSet()
	b.tick()
	return b.draw(&block.Header)
}

// draw computes the seed after the block: section 6.
func (b *Ledger) draw(h *chain.Header) error {
	if h.Round > 0 {
		b.Seed = stake.NextSeed(b.Seed, nil)
		return nil
	}
	if len(h.VRFProof) != keys.ProofSize {
		return fmt.Errorf("block %d: its proof has %d bytes", h.Height, len(h.VRFProof))
	}
	beta, err := keys.VRFHash([keys.ProofSize]byte(h.VRFProof))
	b.Seed = stake.NextSeed(b.Seed, beta[:])
	return err
}

// open begins a block with its header fields and its parameters.
func (b *Ledger) open(h *chain.Header) {
	upgraded := b.Version == 1 && h.Version == 2
	b.periods = 0
	if b.Version >= 3 { // and so the parent is a block of version 3 or later
		b.periods = h.Time/10_000 - b.Time/10_000
	}

	if b.Version < 4 && h.Version >= 4 && h.Height > 1 {
		b.Invoices[chain.Hash{}] = InvoiceUse{Height: h.Time}
	}

	b.Version, b.Height, b.Time, b.fees = h.Version, h.Height, h.Time, N(0)
	b.Params = b.Next
	if upgraded {
		b.Params.Staking = chain.StakingParams{MinStake: 1, CommissionPermille: 1000, Unbonding: 7 * 24 * 60 * 60 * 1000}
		b.Next = b.Params
		b.Past, b.Mark, b.MarkTime = b.ago(), h.Height, h.Time
	}
	b.evidence = b.ago()
	if b.Version > 1 {
		b.evidence = min(b.evidence, b.Past)
	}
}

// ago is the first height that is not too many blocks ago for evidence.
func (b *Ledger) ago() uint64 {
	return b.Height - min(b.Height, b.Params.EvidenceMaxAge)
}

// tick keeps the time: blocks are no clock.
func (b *Ledger) tick() {
	if b.Version > 1 && b.Time >= b.MarkTime+b.Params.Staking.Unbonding {
		b.Past, b.Mark, b.MarkTime = b.Mark, b.Height, b.Time
	}
}

// pay adds to a balance. An amount of 0 creates no account.
func (b *Ledger) pay(to chain.Address, amount Int) {
	if amount.IsZero() {
		return
	}
	a := b.account(to)
	a.Balance = a.Balance.Plus(amount)
}

// account is the record of an account, which is created if necessary.
func (b *Ledger) account(a chain.Address) *Account {
	if b.Accounts[a] == nil {
		b.Accounts[a] = &Account{}
	}
	return b.Accounts[a]
}

// Sum adds up all money: balances, bonded stake, income due, the queue and the pot. It always equals Supply.
func (b *Ledger) Sum() Int {
	sum := b.Pot
	for _, a := range b.Accounts {
		sum = sum.Plus(a.Balance)
	}
	for _, v := range b.Validators {
		sum = sum.Plus(v.Bonded).Plus(v.Due)
	}
	for _, l := range b.Queue[b.First:] {
		sum = sum.Plus(l.Amount)
	}
	return sum
}

// burn removes money from the supply; its owner has been charged.
func (b *Ledger) burn(amount Int) { b.Supply = b.Supply.Minus(amount) }
