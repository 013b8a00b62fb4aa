package view

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// Validators is the validator set of the chain, and which pod runs or has run which validator.
type Validators struct {
	*Cluster
	Chain          *Chain
	History        History
	foreignGenesis bool
	treasury       chain.Address
	tokenRefused   bool
	Params         *chain.Params
	account        *chainclient.Account
	treasuryKey    *keys.PrivateKey
}

// Validators returns that part of the observation, as it is now.
func (o *Observation) Validators() *Validators {
	return &Validators{
		Cluster:        o.Cluster(),
		Chain:          o.Chain,
		History:        o.History,
		foreignGenesis: o.ForeignGenesis,
		treasury:       o.Treasury,
		tokenRefused:   o.TokenRefused,
		Params:         o.Params,
		account:        o.Account,
		treasuryKey:    o.TreasuryKey,
	}
}

// HistoryHolder is the object that stores the history: the genesis, or the first volume claim if another controller
// manages the genesis. It is nil if there is none now.
func (vs *Validators) HistoryHolder() client.Object {
	holders := vs.RecordHolders()
	if vs.Genesis == nil || vs.foreignGenesis || len(holders) == 0 {
		return nil
	}
	return holders[0]
}

// Get is what the chain has of a registered validator; the zero value for any other address.
func (vs *Validators) Get(a chain.Address) chainclient.Validator {
	if vs.Chain == nil {
		return chainclient.Validator{}
	}
	return lists.Find(vs.Chain.Validators.Validators, func(v chainclient.Validator) bool { return v.Address == a })
}

// Address is the validator address of an ordinal: from its volume, else from status.
func (vs *Validators) Address(ordinal int32) (chain.Address, bool) {
	if a, ok := vs.AddressOnVolume(ordinal); ok {
		return a, true
	}
	a, err := chain.ParseAddress(vs.Recorded(ordinal).Address)
	if err != nil || vs.Pod(ordinal) == nil || vs.History.Of(a).Lost {
		return chain.Address{}, false // no volume is known to have the recorded keys
	}
	return a, true
}

// Name is how messages call a validator: by the ordinal of its pod if it has or had one, else by its address.
func (vs *Validators) Name(a chain.Address) string {
	switch record := vs.History.Of(a); {
	case record.Address != a:
		return "validator " + a.String()
	case record.Lost:
		return "the lost " + policy.Names([]int32{record.Ordinal})
	default:
		return policy.Names([]int32{record.Ordinal})
	}
}

// Shared reports whether the chain has, or is meant to have, validators of other owners. Otherwise a validator without
// a pod counts as lost.
func (vs *Validators) Shared() bool {
	s := &vs.Network.Spec
	return s.Join != nil || s.Peering != nil || s.Owner != "" || vs.Chain != nil && len(vs.Chain.Validators.Owners) > 0
}

// Foreign are those of other owners: on a shared chain, all that no pod of this network is known to have run.
func (vs *Validators) Foreign() map[chain.Address]bool {
	if !vs.Shared() || vs.Chain == nil || vs.Genesis == nil {
		return nil
	}
	others := map[chain.Address]bool{}
	for _, v := range vs.Chain.Validators.Validators {
		others[v.Address] = true
	}
	for _, b := range vs.Genesis.Bonds {
		if b.Staker == vs.treasury {
			delete(others, b.Validator)
		}
	}
	for _, record := range vs.History {
		delete(others, record.Address)
	}
	return others
}

// Describe identifies a validator for the messages about a recovery.
func (vs *Validators) Describe(a chain.Address) recovering.Validator {
	v := recovering.Validator{Address: a, Owner: vs.Get(a).Owner}
	if record := vs.History.Of(a); record.Address == a {
		v.Pod = desired.PodName(vs.Network.Name, record.Ordinal)
	}
	return v
}

// LockedOutMessage is why no validator is taken down while [Validators.LockedOut].
const LockedOutMessage = "the nodes refuse the operator's token, so it does not know whether the chain can spare a " +
	"validator: correct the Secret that the pods mount, or delete one pod so that it mounts the declared one"

// LockedOut reports whether the nodes run but do not tell the operator who has stake and who is online. The genesis is
// no substitute then: the set may have changed, and other owners may be down.
func (vs *Validators) LockedOut() bool {
	return vs.tokenRefused && vs.Chain == nil && !vs.HaltAllowed()
}

// Others are the members of the set that no pod of this network has run, on a shared chain.
func (vs *Validators) Others() []chainclient.Validator {
	foreign := vs.Foreign()
	if len(foreign) == 0 {
		return nil
	}
	return lists.Filter(vs.Chain.Validators.Validators, func(v chainclient.Validator) bool {
		return foreign[v.Address] && v.Stake > 0
	})
}

// Protocol is the version of the protocol that the chain has, as its nodes report; 1 if none does.
func (vs *Validators) Protocol() uint64 {
	version := uint64(1)
	if vs.Chain != nil {
		version = vs.Chain.Protocol
	}
	for _, v := range vs.Pods {
		if v.Node != nil && v.Node.Protocol != nil {
			version = max(version, v.Node.Protocol.Version)
		}
	}
	return version
}
