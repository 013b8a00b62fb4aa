package recovery

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/stake"
)

// MaxStakers is how many stakers a report lists at most. More would not fit into a record.
const MaxStakers = 16_000

// Report is what a node knows about the end of its chain. The open height is the one after Height.
type Report struct {
	Genesis  chain.Hash `json:"genesisHash"`
	Height   uint64     `json:"height"`    // of the last final block
	Block    chain.Hash `json:"blockHash"` // of that block
	Protocol uint64     `json:"protocol"`
	MaxBytes uint64     `json:"maxBytes"` // of a block

	Validators     []chain.RecoveryValidator `json:"validators"`        // of the open height, by the state
	NextValidators []chain.RecoveryValidator `json:"nextValidators"`    // of the height after it, by the state
	Stakers        []Stakers                 `json:"stakers,omitempty"` // only on request

	Records  []chain.Recovery `json:"records"`  // that the node has adopted
	InEffect chain.Hash       `json:"inEffect"` // the last of them on which its blocks depend; zero: none

	Address chain.Address `json:"address"`        // of the node's own validator
	Lost    string        `json:"lost,omitempty"` // why that cannot be a survivor
	Round   uint64        `json:"round"`          // the highest that it has reached in the open height

	Lock     []chain.SignedVote `json:"lock,omitempty"`     // the prevotes on which it has locked in the open height
	Prevotes []chain.SignedVote `json:"prevotes,omitempty"` // the latest quorum for a block that it has seen there

	Online    []Online `json:"online"`    // the other validators that it hears
	HasQuorum bool     `json:"hasQuorum"` // those have a quorum, together with it
}

// Stakers are the accounts with a bond to a validator, in ascending order.
type Stakers struct {
	Validator chain.Address   `json:"validator"`
	Stakers   []chain.Address `json:"stakers"`
}

// Online is a validator that a node hears.
type Online struct {
	Address chain.Address `json:"address"`
	Round   uint64        `json:"round"` // that it claims to have reached in the node's open height
}

// SetState copies a state into the report.
func (r *Report) SetState(s *State) {
	r.Validators, r.NextValidators = validatorsOf(s.Set), validatorsOf(s.Next)
	r.Protocol, r.MaxBytes = s.Protocol, s.MaxBytes
}

func (r *Report) state() (*State, error) {
	set, err := stake.RecoverySet(&chain.Recovery{Members: r.Validators})
	if err != nil {
		return nil, fmt.Errorf("the report of %s: %w", r.Address, err)
	}
	next, err := stake.RecoverySet(&chain.Recovery{Members: r.NextValidators})
	if err != nil {
		return nil, fmt.Errorf("the report of %s: %w", r.Address, err)
	}
	return &State{Set: set, Next: next, Protocol: r.Protocol, MaxBytes: r.MaxBytes}, nil
}

// isPending reports whether the node lacks the block of the record that it has adopted last.
func (r *Report) isPending() bool {
	return len(r.Records) > 0 && r.Records[len(r.Records)-1].BlockHeight() > r.Height
}
