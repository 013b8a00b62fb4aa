package chain

import "fmt"

// Params are the rules of one chain. All nodes agree on them: they are part of
// the genesis, never a node's flags. Times are in milliseconds.
type Params struct {
	_      struct{} `cbor:",toarray"`
	MinTxs uint64   `json:"minTxs"` // transactions that make a block due
	MaxTxs uint64   `json:"maxTxs"` // most transactions in a block
	// MaxIdle: a block is due, empty if need be, this long after its parent.
	// 0: only MinTxs transactions make a block.
	MaxIdle     uint64 `json:"maxIdleMs"`
	MaxBytes    uint64 `json:"maxBytes"`    // most bytes of an encoded block
	MinFee      uint64 `json:"minFee"`      // base units a transaction pays at least
	BlockReward uint64 `json:"blockReward"` // base units minted for each block; from version 3 on, for ten seconds
	// SetDelay: changes of stake in block h act from height h + SetDelay.
	SetDelay uint64 `json:"setDelay"`
	// ClockDrift: how far a fresh block's time may be from a voter's clock.
	ClockDrift uint64 `json:"clockDriftMs"`
	// Timeouts of a round r: base + r * step.
	ProposeTimeout       uint64 `json:"proposeTimeoutMs"`
	ProposeTimeoutStep   uint64 `json:"proposeTimeoutStepMs"`
	PrevoteTimeout       uint64 `json:"prevoteTimeoutMs"`
	PrevoteTimeoutStep   uint64 `json:"prevoteTimeoutStepMs"`
	PrecommitTimeout     uint64 `json:"precommitTimeoutMs"`
	PrecommitTimeoutStep uint64 `json:"precommitTimeoutStepMs"`
	// SlashPermille of its stake is burnt when a validator contradicts itself.
	SlashPermille uint64 `json:"slashPermille"`
	// EvidenceMaxAge: evidence older than this many blocks is refused.
	EvidenceMaxAge uint64 `json:"evidenceMaxAge"`
	// Authority is the account that may decide alone; zero: none. Version 1 has no decisions.
	Authority Address `json:"authority"`
	// Staking is new in version 2: a chain of version 1 has none.
	Staking StakingParams `json:"staking,omitzero"`
}

// StakingParams are the rules of stake from version 2 on.
type StakingParams struct {
	_        struct{} `cbor:",toarray"`
	MinStake uint64   `json:"minStake"` // base units that a validator needs to be in the set; at least 1
	// CommissionPermille of a block's income goes to its forger, the rest to its stakers.
	CommissionPermille uint64 `json:"commissionPermille"`
	// AbsentLimit: a validator that misses so many rounds in a row leaves the set. 0: no limit.
	AbsentLimit uint64 `json:"absentLimit"`
	// Closed is 1 where new validators are barred until a decision lets them in.
	Closed uint64 `json:"closed"`
	// Unbonding: stake that leaves can be slashed for at least so long.
	Unbonding uint64 `json:"unbondingMs"`
}

// Version is the first version that has these parameters: 2 with rules of stake, otherwise 1. Version 3 has the parameters of version 2,
// so read a chain's version from its newest header.
func (p *Params) Version() uint64 {
	if p.Staking == (StakingParams{}) {
		return 1
	}
	return 2
}

// Expired reports whether a block of this height and time is too late for a validUntil, which is a height or a time (see [FirstTime]).
func (p *Params) Expired(validUntil, height, time uint64) bool {
	if validUntil < FirstTime || p.Version() < 2 {
		return validUntil != 0 && validUntil < height
	}
	return validUntil < time
}

// DefaultAbsentLimit is the AbsentLimit of a new chain. A skipped turn takes no time, so the limit must be this high to
// outlast a reboot: one of four equal validators reaches it after 5.5 hours at 20 blocks a second.
const DefaultAbsentLimit = 100_000

// DefaultParams suits a network in one data centre, under the newest rules.
func DefaultParams() Params {
	p := ParamsV1()
	p.EvidenceMaxAge = 1000 // there is a time, too
	p.Staking = StakingParams{
		MinStake: UnitsPerPOS, CommissionPermille: 100, AbsentLimit: DefaultAbsentLimit, Unbonding: 7 * maxMillis,
	}
	return p
}

// UpgradedStaking are the rules with which a chain of version 1 continues under version 2 until a decision changes them. They are as close
// as possible to those of version 1.
func UpgradedStaking() StakingParams {
	return StakingParams{MinStake: 1, CommissionPermille: 1000, Unbonding: 7 * maxMillis}
}

// ParamsV1 are the defaults of version 1, for networks with nodes that know no other.
func ParamsV1() Params {
	return Params{
		MinTxs: 1, MaxTxs: 5000, MaxIdle: 10_000, MaxBytes: 1 << 20,
		MinFee: 1000, SetDelay: 8, ClockDrift: 5000,
		ProposeTimeout: 500, ProposeTimeoutStep: 250,
		PrevoteTimeout: 250, PrevoteTimeoutStep: 125,
		PrecommitTimeout: 250, PrecommitTimeoutStep: 125,
		SlashPermille: 50, EvidenceMaxAge: 100_000,
	}
}

const maxMillis = 24 * 60 * 60 * 1000

// Check refuses parameters under which a chain could not run safely.
func (p *Params) Check() error {
	if s, low := p.outOfBounds(); s != nil {
		return fmt.Errorf("params.%s is %d: it must be from %d to %d", s.key, *s.of(p), low, s.top)
	}
	return nil
}

// MarshalCBOR leaves out the fields that version 1 does not have.
func (p Params) MarshalCBOR() ([]byte, error) {
	type all Params
	return MarshalShort(all(p), p.Staking)
}

// UnmarshalCBOR reads the parameters of both versions.
func (p *Params) UnmarshalCBOR(b []byte) error {
	type all Params
	return UnmarshalShort(b, (*all)(p), 18, p.Staking)
}
