package v1alpha1

import (
	"bytes"
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// POS is an amount of tokens or stake: a decimal string in POS with at most six decimals, such as "25" or "0.5". A whole amount may
// also be a number.
//
// +kubebuilder:validation:XIntOrString
// +kubebuilder:validation:Type=""
// +kubebuilder:validation:MaxLength=20
// +kubebuilder:validation:Pattern=`^(0|[1-9][0-9]{0,12})(\.[0-9]{1,6})?$`
// +kubebuilder:validation:XValidation:rule="double(self) >= 0.0",message="an amount is at least 0"
type POS string

// UnmarshalJSON reads a string or a number.
func (p *POS) UnmarshalJSON(text []byte) error {
	if bytes.HasPrefix(text, []byte(`"`)) || string(text) == "null" {
		return json.Unmarshal(text, (*string)(p))
	}
	*p = POS(text)
	return nil
}

// ValidatorsSpec declares the validators.
type ValidatorsSpec struct {
	// replicas is the number of validator pods. Added pods catch up and receive the declared stake. Removed pods leave the validator set
	// first. If they keep stake that the operator does not unbond, scaling down is refused unless more than 2/3 of all
	// stake stays online. A network needs at least 4 validators to survive the failure of one.
	// +kubebuilder:validation:XValidation:rule="self > 0",message="a network has at least one validator: to end all pods and keep the chain, set spec.stopped"
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=200
	// +kubebuilder:default=4
	Replicas *int32 `json:"replicas,omitempty"`

	// stake of each validator in POS, bonded by the treasury. With join or peering, set "0" to withdraw from the chain.
	// Default "1000".
	// +kubebuilder:default="1000"
	Stake POS `json:"stake,omitempty"`

	// stakePolicy applies when the treasury's stake on the chain differs from this spec. With Enforce, the operator corrects the stake of
	// each pod and unstakes from all other validators. On a chain with other owners, it unstakes only from validators that this
	// network once ran. It does not replace slashed stake. With Report, it only sets the condition StakeSynced.
	// Enforce requires protocol version 2 or later. Default: Report if the chain began with version 1, otherwise Enforce.
	// +kubebuilder:validation:Enum=Enforce;Report
	StakePolicy string `json:"stakePolicy,omitempty"`

	// overrides set a different stake for individual validators.
	// +kubebuilder:validation:MaxItems=200
	// +listType=map
	// +listMapKey=ordinal
	Overrides []StakeOverride `json:"overrides,omitempty"`

	// keysSecretRef names a Secret with existing keys; by default each pod generates its own. For each ordinal N, the Secret contains
	// "N.account.pem", "N.consensus.pem", "N.vrf.pem" and "N.node.pem" (PKCS#8). A validator that has signed before also needs
	// "N.sign-state". Each node sees only its own keys. Immutable.
	KeysSecretRef *SecretRef `json:"keysSecretRef,omitempty"`

	// replaceLostAfter is how long the machine with a validator's volume must be gone before the operator deletes the
	// pod and its volume claim, such as "15m". The new pod gets new keys, and the stake moves to them. The operator
	// replaces at most one validator in an hour, and only while the others have a quorum and the treasury can pay.
	// Validators with keysSecretRef are never replaced, and with stakePolicy Report the field has no effect.
	// Default: no validator is replaced.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s')",message="replaceLostAfter is more than 0: remove it to replace no validator"
	ReplaceLostAfter *metav1.Duration `json:"replaceLostAfter,omitempty"`
}

// What the operator does about stake that is not as declared.
const (
	StakeEnforce = "Enforce"
	StakeReport  = "Report"
)

// UpgradeSpec moves a chain to a newer version of the protocol.
type UpgradeSpec struct {
	// version of the protocol. The nodes switch to it at one height, without a restart; it cannot be undone.
	// A running chain cannot skip a version: one of version 2 must reach version 3 before version 4.
	// +kubebuilder:validation:Minimum=2
	// +kubebuilder:validation:Maximum=4
	Version int64 `json:"version"`

	// height of the first block with that version. Default: about a minute ahead, and at least 50 blocks. If the chain has validators
	// outside this PoSNetwork, set the same height everywhere. It must then be ahead of the chain, unless that has halted.
	// +kubebuilder:validation:Minimum=1
	Height int64 `json:"height,omitempty"`
}

// StakeOverride is the stake of one validator.
type StakeOverride struct {
	// ordinal of the validator's pod, from 0.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=199
	Ordinal int32 `json:"ordinal"`

	// stake in POS; "0" for none.
	Stake POS `json:"stake"`
}

// SecretRef names a Secret of the same namespace.
type SecretRef struct {
	// name of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// The API server does not know the default of evidenceMaxAge, which depends on the version of the protocol that the chain began with: it
// accepts that of either version, and the operator reports the wrong one.

// ParamsSpec are the rules of the chain. They become the genesis parameters of the same names.
//
// +kubebuilder:validation:XValidation:rule="has(self.evidenceMaxAge) && has(oldSelf.evidenceMaxAge) ? self.evidenceMaxAge == oldSelf.evidenceMaxAge : [self, oldSelf].all(p, !has(p.evidenceMaxAge) || p.evidenceMaxAge in [1000, 100000])",message="evidenceMaxAge is part of the genesis and cannot change",fieldPath=".evidenceMaxAge"
// +kubebuilder:validation:XValidation:rule="has(self.authority) == has(oldSelf.authority) && (!has(self.authority) || self.authority == oldSelf.authority)",message="authority is part of the genesis and cannot change: where the network was created without it, leave it out",fieldPath=".authority"
// +kubebuilder:validation:XValidation:rule="has(self.staking) == has(oldSelf.staking) || [self, oldSelf].all(p, !has(p.staking) || (double(p.staking.minStake) == 1.0 && p.staking.commissionPermille == 100 && p.staking.absentLimit == 1000 && !p.staking.closed && duration(p.staking.unbonding) == duration('168h')))",message="staking is part of the genesis and cannot change: only its defaults may be added or left out",fieldPath=".staking"
// +kubebuilder:validation:XValidation:rule="!has(self.minTxs) || !has(self.maxTxs) || self.maxTxs >= self.minTxs",message="maxTxs must be at least minTxs: no block could hold enough transactions"
// +kubebuilder:validation:XValidation:rule="!has(self.maxIdle) || duration(self.maxIdle) <= duration('24h')",message="maxIdle is at most 24h; 0s disables empty blocks",fieldPath=".maxIdle"
// +kubebuilder:validation:XValidation:rule="!has(self.clockDrift) || (duration(self.clockDrift) >= duration('100ms') && duration(self.clockDrift) <= duration('24h'))",message="clockDrift is from 100ms to 24h",fieldPath=".clockDrift"
type ParamsSpec struct {
	// minTxs is the number of pending transactions that triggers a block. Default 1.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=32768
	// +kubebuilder:default=1
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="minTxs is part of the genesis and cannot change"
	MinTxs int64 `json:"minTxs,omitempty"`

	// maxTxs is the maximum number of transactions in a block. Default 5000.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=32768
	// +kubebuilder:default=5000
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="maxTxs is part of the genesis and cannot change"
	MaxTxs int64 `json:"maxTxs,omitempty"`

	// maxIdle is the time after which a block is forged even without transactions. Default 10s.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^(0|([0-9]+(\.[0-9]+)?(ms|s|m|h))+)$`
	// +kubebuilder:default="10s"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="maxIdle is part of the genesis and cannot change"
	MaxIdle *metav1.Duration `json:"maxIdle,omitempty"`

	// maxBytes is the maximum size of a block. Default 1048576.
	// +kubebuilder:validation:Minimum=65536
	// +kubebuilder:validation:Maximum=8388608
	// +kubebuilder:default=1048576
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="maxBytes is part of the genesis and cannot change"
	MaxBytes int64 `json:"maxBytes,omitempty"`

	// minFee is the lowest fee of a transaction, in POS. The forger and its stakers earn it. Default "0.001".
	// +kubebuilder:default="0.001"
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity(string(oldSelf))) == 0",message="minFee is part of the genesis and cannot change"
	MinFee POS `json:"minFee,omitempty"`

	// blockReward is minted for forgers and their stakers: every ten seconds from protocol version 3 on, and with each block before.
	// In versions 1 and 2, leave it at "0": a staker could mint rewards by sending cheap transfers to itself.
	// +kubebuilder:default="0"
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity(string(oldSelf))) == 0",message="blockReward is part of the genesis and cannot change"
	BlockReward POS `json:"blockReward,omitempty"`

	// setDelay is the number of blocks until a change of stake takes effect. The delay prevents moving stake to win a known lottery draw.
	// Default 8.
	// +kubebuilder:validation:Minimum=2
	// +kubebuilder:validation:Maximum=1000
	// +kubebuilder:default=8
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="setDelay is part of the genesis and cannot change"
	SetDelay int64 `json:"setDelay,omitempty"`

	// clockDrift is the maximum difference between the time of a proposed block and a voter's clock. Default 5s.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^(0|([0-9]+(\.[0-9]+)?(ms|s|m|h))+)$`
	// +kubebuilder:default="5s"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="clockDrift is part of the genesis and cannot change"
	ClockDrift *metav1.Duration `json:"clockDrift,omitempty"`

	// timeouts of the voting rounds. They matter when a validator is offline; a healthy chain never waits for them.
	// +kubebuilder:default={}
	Timeouts TimeoutsSpec `json:"timeouts,omitempty"`

	// slashPermille is how much of its stake a validator loses for signing conflicting messages, in thousandths. Default 50.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000
	// +kubebuilder:default=50
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="slashPermille is part of the genesis and cannot change"
	SlashPermille *int64 `json:"slashPermille,omitempty"`

	// evidenceMaxAge is the minimum number of blocks for which double signing remains punishable and unbonding stake stays locked. The
	// minimum in time is set by `staking.unbonding`. Default: 1000, or 100000 in protocol version 1.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1099511627776
	EvidenceMaxAge int64 `json:"evidenceMaxAge,omitempty"`

	// authority is the account that can change the rules and bar validators without a vote. Without an authority, such decisions need
	// validators with more than 2/3 of the stake. Default: the treasury, or none if the chain begins with protocol version 1.
	Authority AccountAddress `json:"authority,omitempty"`

	// staking contains the rules for validators and stakers, and requires protocol version 2. If it is omitted, the defaults below apply,
	// and minStake is lowered if necessary to admit every declared validator.
	Staking *StakingSpec `json:"staking,omitempty"`
}

// StakingSpec are the rules of stake.
//
// +kubebuilder:validation:XValidation:rule="!has(self.minStake) || double(self.minStake) > 0.0",message="staking.minStake is more than 0",fieldPath=".minStake"
// +kubebuilder:validation:XValidation:rule="!has(self.unbonding) || (duration(self.unbonding) >= duration('1ms') && duration(self.unbonding) <= duration('2160h'))",message="staking.unbonding is from 1ms to 2160h, which is 90 days",fieldPath=".unbonding"
type StakingSpec struct {
	// minStake is the total stake that a validator needs to enter the validator set. Default "1".
	// +kubebuilder:default="1"
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity(string(oldSelf))) == 0",message="minStake is part of the genesis and cannot change"
	MinStake POS `json:"minStake,omitempty"`

	// commissionPermille is the forger's part of what a block earns, in thousandths. Its stakers share the rest. Default 100.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000
	// +kubebuilder:default=100
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="commissionPermille is part of the genesis and cannot change"
	CommissionPermille *int64 `json:"commissionPermille,omitempty"`

	// absentLimit is the number of consecutive turns to forge that a validator can miss before it is removed from the validator set. It
	// can enter again only while the chain makes blocks. 0 disables the limit. Without this field, a new chain gets 100000, although
	// the API server shows 1000 here. To get 1000, write it and use `kubectl apply` or server-side apply: after `kubectl create` or Helm 3,
	// the operator cannot tell it from the API server's value.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=4294967296
	// +kubebuilder:default=1000
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="absentLimit is part of the genesis and cannot change"
	AbsentLimit *int64 `json:"absentLimit,omitempty"`

	// closed: new validators need to be admitted by a vote or the authority. Default false.
	// +kubebuilder:default=false
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="closed is part of the genesis and cannot change"
	Closed bool `json:"closed,omitempty"`

	// unbonding is the minimum time between unstaking and the payout, which can take up to twice as long. The stake can still be slashed
	// meanwhile.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`
	// +kubebuilder:default="168h"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="unbonding is part of the genesis and cannot change"
	Unbonding *metav1.Duration `json:"unbonding,omitempty"`
}

// TimeoutsSpec are the timeouts of round r of a height: base + r * step.
//
// +kubebuilder:validation:XValidation:rule="!has(self.propose) || (duration(self.propose) >= duration('10ms') && duration(self.propose) <= duration('24h'))",message="timeouts.propose is from 10ms to 24h",fieldPath=".propose"
// +kubebuilder:validation:XValidation:rule="!has(self.proposeStep) || (duration(self.proposeStep) >= duration('1ms') && duration(self.proposeStep) <= duration('24h'))",message="timeouts.proposeStep is from 1ms to 24h",fieldPath=".proposeStep"
// +kubebuilder:validation:XValidation:rule="!has(self.prevote) || (duration(self.prevote) >= duration('10ms') && duration(self.prevote) <= duration('24h'))",message="timeouts.prevote is from 10ms to 24h",fieldPath=".prevote"
// +kubebuilder:validation:XValidation:rule="!has(self.prevoteStep) || (duration(self.prevoteStep) >= duration('1ms') && duration(self.prevoteStep) <= duration('24h'))",message="timeouts.prevoteStep is from 1ms to 24h",fieldPath=".prevoteStep"
// +kubebuilder:validation:XValidation:rule="!has(self.precommit) || (duration(self.precommit) >= duration('10ms') && duration(self.precommit) <= duration('24h'))",message="timeouts.precommit is from 10ms to 24h",fieldPath=".precommit"
// +kubebuilder:validation:XValidation:rule="!has(self.precommitStep) || (duration(self.precommitStep) >= duration('1ms') && duration(self.precommitStep) <= duration('24h'))",message="timeouts.precommitStep is from 1ms to 24h",fieldPath=".precommitStep"
type TimeoutsSpec struct {
	// propose: how long to wait for the winner's proposal. Default 500ms.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`
	// +kubebuilder:default="500ms"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="propose is part of the genesis and cannot change"
	Propose *metav1.Duration `json:"propose,omitempty"`

	// proposeStep is added for each further round. Default 250ms.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`
	// +kubebuilder:default="250ms"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="proposeStep is part of the genesis and cannot change"
	ProposeStep *metav1.Duration `json:"proposeStep,omitempty"`

	// prevote: how long to wait for agreement once more than 2/3 prevoted. Default 250ms.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`
	// +kubebuilder:default="250ms"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="prevote is part of the genesis and cannot change"
	Prevote *metav1.Duration `json:"prevote,omitempty"`

	// prevoteStep is added for each further round. Default 125ms.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`
	// +kubebuilder:default="125ms"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="prevoteStep is part of the genesis and cannot change"
	PrevoteStep *metav1.Duration `json:"prevoteStep,omitempty"`

	// precommit: how long to wait for agreement once more than 2/3 precommitted. Default 250ms.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`
	// +kubebuilder:default="250ms"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="precommit is part of the genesis and cannot change"
	Precommit *metav1.Duration `json:"precommit,omitempty"`

	// precommitStep is added for each further round. Default 125ms.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`
	// +kubebuilder:default="125ms"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="precommitStep is part of the genesis and cannot change"
	PrecommitStep *metav1.Duration `json:"precommitStep,omitempty"`
}

// AccountAddress is an account's address in its bech32m form, "pos1" and 58 characters.
//
// +kubebuilder:validation:MaxLength=62
// +kubebuilder:validation:Pattern=`^pos1[02-9ac-hj-np-z]{58}$`
type AccountAddress string

// Up to Kubernetes 1.33, comparing 1000 balances exactly exceeds the cost budget of a rule. They are compared as floats, and the operator
// reports a change in the last decimals of a very large one as GenesisMismatch.

// Allocation is an opening balance.
type Allocation struct {
	// address of the account, "pos1…".
	Address AccountAddress `json:"address"`

	// balance in POS.
	// +kubebuilder:validation:XValidation:rule="double(self) == double(oldSelf)",message="allocations are opening balances of the genesis and cannot change: send a transfer instead"
	Balance POS `json:"balance"`
}

// TreasurySpec is the operator's account.
type TreasurySpec struct {
	// balance of the treasury in addition to what it has bonded to the validators, in POS. Default "1000000".
	// +kubebuilder:default="1000000"
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity(string(oldSelf))) == 0",message="the treasury's balance is part of the genesis and cannot change"
	Balance POS `json:"balance,omitempty"`
}

// FaucetSpec is an account for handing out tokens.
//
// +kubebuilder:validation:XValidation:rule="!has(self.enabled) || (self.enabled == oldSelf.enabled && (!self.enabled || quantity(string(self.balance)).compareTo(quantity(string(oldSelf.balance))) == 0))",message="the faucet is part of the genesis and cannot change: send a transfer instead"
type FaucetSpec struct {
	// enabled creates the account. Default false.
	// +kubebuilder:default=false
	Enabled bool `json:"enabled,omitempty"`

	// balance of the faucet in POS. Default "1000000".
	// +kubebuilder:default="1000000"
	Balance POS `json:"balance,omitempty"`
}
