// Package recovering decides which recovery records the pods of a network get, and describes a chain that has lost its
// quorum. It reads no cluster, node or clock.
//
// A record comes only from the owner: from the spec, with the fingerprint that the spec states. [Decide] checks it, and
// keeps giving it to the pods when the spec no longer does, because a pod without it could not connect to the others.
package recovering

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// MaxBytes is the room for records in the live settings. A ConfigMap holds 1 MiB, and the other settings need the rest.
const MaxBytes = 768 << 10

// Input is what the operator has read.
type Input struct {
	// Spec is spec.recovery, and Files the content of the ConfigMap that it names; nil if that does not exist.
	Spec  *v1alpha1.RecoverySpec
	Files map[string][]byte
	// Paused means that the live settings cannot change.
	Paused bool
	// Genesis is the hash of the network's genesis; zero if it has none.
	Genesis chain.Hash

	// Live is the file in the live settings, and Kept the operator's durable copy. Each may be empty.
	Live, Kept string
	// Invited are the records of the network's invitation; nil if it has none.
	Invited *recovery.List

	// Last is status.recovery, and Highest is status.highestBlock.
	Last    *v1alpha1.RecoveryStatus
	Highest v1alpha1.BlockStatus
	Pods    []Pod
}

// State is how far a network is with its recovery. The zero value is that of a network without one.
type State struct {
	// List is for the live settings, and Keep for the durable copy. Each may be nil.
	List, Keep *recovery.List
	// Pending means that the block of the newest record is not final.
	Pending bool
	// Adopted means that a pod has adopted that record, and that its block is final or no pod refuses it.
	Adopted bool
	// Refusals are why the operator or the pods do not accept the record of the spec.
	Refusals []string
	// WaitingFor are the members that the pods do not hear, while the record is pending.
	WaitingFor []chain.Address

	rejected bool     // pods refuse the record, and none has adopted it
	unaware  []string // the pods that have not read it
	differs  string   // see [survey]
}

// Decide chooses the records for the pods, and sums up what these report.
func Decide(in Input) State {
	kept := ParseOwn(in.Kept, in.Genesis)
	s := State{List: in.delivered(kept), Keep: kept}
	if in.Spec != nil && !includes(s.List, in.Spec.Fingerprint) {
		offered, err := in.offer(kept)
		if err != nil {
			s.Refusals = append(s.Refusals, err.Error())
		}
		s.List = cmp.Or(offered, s.List)
	}
	if s.List == nil {
		return s
	}

	pods := in.survey(s.List)
	s.Pending = !pods.final && !in.wasFinal(s.List.Newest())
	s.Adopted = pods.adopted && (!s.Pending || !pods.refused)
	s.rejected = pods.refused && !pods.adopted
	s.unaware, s.differs = pods.unaware, pods.differs
	s.Refusals = append(s.Refusals, pods.complaints...)
	if s.Pending {
		s.WaitingFor = in.waitingFor(s.List.Newest())
	}
	if s.Adopted {
		s.Keep = s.List
	}
	return s
}

// ParseOwn reads a file that the operator has written. It is nil if that is missing, damaged, or of an earlier chain.
func ParseOwn(file string, genesis chain.Hash) *recovery.List {
	if file == "" {
		return nil
	}
	list, err := recovery.Parse([]byte(file))
	if err != nil || list.CheckGenesis(genesis) != nil {
		return nil
	}
	return list
}

// delivered returns the records that the pods were given. A record that they reject is withdrawn when the spec no longer
// names it, since a pod on an empty volume could not tell that it is wrong.
func (in *Input) delivered(kept *recovery.List) *recovery.List {
	live := ParseOwn(in.Live, in.Genesis)
	if kept.Includes(live) {
		return kept
	}
	pods := in.survey(live)
	inSpec := in.Spec != nil && in.Spec.Fingerprint == live.Fingerprint().String()
	if pods.refused && !pods.adopted && !inSpec {
		return kept
	}
	return live
}

// offer returns the records that the spec names, or why the pods do not get them.
func (in *Input) offer(kept *recovery.List) (*recovery.List, error) {
	list, err := in.readSpec()
	if err != nil {
		return nil, err
	}

	size := len(File(list)) + len(File(in.Invited))
	switch {
	case in.Genesis.IsZero():
		return nil, errors.New("this network has no genesis, and a recovery continues an existing chain: " +
			"restore the genesis from a backup, or remove spec.recovery")
	case list.CheckGenesis(in.Genesis) != nil:
		return nil, list.CheckGenesis(in.Genesis)
	case size > MaxBytes:
		return nil, fmt.Errorf("the records have %d bytes, and the live settings have room for %d", size, MaxBytes)
	case kept != nil && in.wasFinal(kept.Newest()) && !list.Includes(kept):
		return nil, fmt.Errorf("the chain follows the recovery %s, which this record does not continue: plan again",
			kept.Fingerprint().Short())
	case in.undoesFinalBlock(list):
		return nil, fmt.Errorf("a final block that the operator has recorded would be lost, since the record continues "+
			"from block %d: plan again with the pods that have status.highestBlock", list.Newest().Height-1)
	case in.Paused:
		return nil, errors.New("the pods do not get the record until you remove spec.paused")
	}
	return list, nil
}

func (in *Input) readSpec() (*recovery.List, error) {
	const create = "import the record as docs/recovery.md describes"
	name := in.Spec.ConfigMap
	if in.Files == nil {
		return nil, fmt.Errorf("ConfigMap %s does not exist: %s", name, create)
	}
	file, found := in.Files[v1alpha1.RecoveryFileKey]
	if !found {
		return nil, fmt.Errorf("ConfigMap %s has no key %s: %s", name, v1alpha1.RecoveryFileKey, create)
	}

	list, err := recovery.Parse(file)
	if err != nil {
		return nil, fmt.Errorf("ConfigMap %s: %w", name, err)
	}
	if actual := list.Fingerprint().String(); actual != in.Spec.Fingerprint {
		return nil, fmt.Errorf("the record in ConfigMap %s has the fingerprint %s, and spec.recovery has %s: "+
			"ask the other owners which one they adopt", name, actual, in.Spec.Fingerprint)
	}
	return list, nil
}

// undoesFinalBlock reports whether a new record is older than the recorded block, without accepting a loss. Pods on old
// copies of their volumes would not notice that.
func (in *Input) undoesFinalBlock(list *recovery.List) bool {
	record := list.Newest()
	known := in.Last != nil && in.Last.Fingerprint == record.ID.String() || in.Invited.Includes(list)
	if known || in.survey(list).adopted {
		return false // the recorded block may follow the record
	}

	highest, _ := Rewind(in.Highest, list, in.Last)
	height := uint64(highest.Height)
	if height >= record.Height && !record.Carries(height) {
		return true
	}
	var hash chain.Hash
	hasHash := hash.UnmarshalText([]byte(highest.Hash)) == nil
	return hasHash && list.CheckBlock(height, hash) != nil
}

// wasFinal reports whether the last status shows the block of a record as final.
func (in *Input) wasFinal(record *recovery.Record) bool {
	return in.Last != nil && in.Last.Fingerprint == record.ID.String() && !in.Last.Pending
}

func includes(list *recovery.List, fingerprint string) bool {
	return slices.ContainsFunc(list.All(), func(r *recovery.Record) bool { return r.ID.String() == fingerprint })
}

// File returns the file of a list without white space, or "" for nil.
func File(list *recovery.List) string {
	if list == nil {
		return ""
	}
	var compact bytes.Buffer
	if err := json.Compact(&compact, list.MarshalFile()); err != nil {
		panic(err) // the file is JSON
	}
	return compact.String()
}
