package view

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/node/chain"
)

// LastReplacement is the value of desired.LastReplacementAnnotation.
type LastReplacement struct {
	Time    metav1.Time `json:"time"`
	Ordinal int32       `json:"ordinal"`
	// Address is that of the lost validator.
	Address chain.Address `json:"address"`
	// Claim is the UID of the volume claim that is deleted.
	Claim types.UID `json:"claim"`
}

// SuccessorToAdmit is the validator that replaceLostAfter has led to, while a closed chain bars it and the treasury is
// the authority that can admit it. No other validator is admitted without a person.
func (vs *Validators) SuccessorToAdmit() (chain.Address, bool) {
	if vs.treasuryKey == nil || vs.Params == nil || vs.Params.Staking.Closed == 0 || vs.Params.Authority != vs.treasury {
		return chain.Address{}, false
	}
	if vs.account == nil || !vs.account.KeySuffices(vs.treasuryKey.Public(), chain.LevelAdmin) {
		return chain.Address{}, false
	}
	last := GenesisRecord[LastReplacement](vs.Genesis, desired.LastReplacementAnnotation)
	lost, underWay := vs.LostAddress(last.Ordinal)
	successor, _ := vs.Address(last.Ordinal)
	return successor, underWay && lost == last.Address && vs.Get(successor).Barred
}

// Lost are those whose replacement has not ended, the oldest first.
func (vs *Validators) Lost() []ValidatorRecord {
	if vs.foreignGenesis {
		return nil
	}
	return lists.Filter(vs.History, func(record ValidatorRecord) bool { return record.Lost && !vs.IsReplaced(record) })
}

// LostAddress is the validator that a pod ran before it got other keys, until its replacement has ended.
func (vs *Validators) LostAddress(ordinal int32) (chain.Address, bool) {
	for _, record := range slices.Backward(vs.Lost()) {
		if record.Ordinal == ordinal {
			return record.Address, true
		}
	}
	return chain.Address{}, false
}

// IsReplaced reports whether the chain no longer depends on a lost validator.
func (vs *Validators) IsReplaced(lost ValidatorRecord) bool {
	if vs.Chain == nil || vs.HasDeadStake(lost.Address) {
		return false
	}
	return !vs.ExpectsVote(lost.Ordinal) || vs.Votes(lost.Ordinal)
}

// HasDeadStake reports whether a validator without a pod has stake of the treasury, or counts in the set although it is
// offline. One that runs elsewhere with stake of other accounts has none.
func (vs *Validators) HasDeadStake(a chain.Address) bool {
	v := vs.Get(a)
	bond := v.Bonded // all of it may be the treasury's
	if vs.account != nil {
		bond = vs.account.Bonds[a]
	}
	return bond > 0 || v.Stake > v.Bonded || (v.Stake > 0 && !v.Present())
}
