package volumes

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/internal/retained"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/recovery"
)

// sighting is what one reconcile knows about the volume of a claim.
type sighting struct {
	mark retained.Mark
	// empty means that the volume is known to have nothing of the ledger, and emptyIfNew that this is so if it was made
	// for this claim. Without a chain in the mark and without these, nothing is known: an old volume may have been bound
	// again, and its node may not have answered yet.
	empty, emptyIfNew bool
}

// newClaimMargin is how much earlier than its PoSNetwork a claim of the same manifest may have been created.
const newClaimMargin = time.Minute

// sight describes the volume of a bound claim.
func (in *Input) sight(c *corev1.PersistentVolumeClaim) sighting {
	n := in.Network
	s := sighting{mark: retained.Mark{
		Role: retained.RoleOf(n.Name, c.Name), Network: n.Name, Claim: c.Name,
		Namespaces: []string{n.Namespace}, Since: c.CreationTimestamp.UTC(),
	}}
	if s.mark.Role == "" || (n.Spec.Backup != nil && n.Spec.Backup.ClaimName == c.Name) {
		s.mark.Role = retained.Backup
	}
	isNewClaim := c.CreationTimestamp.After(n.CreationTimestamp.Add(-newClaimMargin)) && !view.RestoresData(c)

	switch {
	case in.Rehearsal: // it has the genesis and the treasury of the real network, and a recovery of its own
		s.empty = true
	case s.mark.Role == retained.Validator:
		s.emptyIfNew = isNewClaim && in.AddressOnClaim(c) == ""
		in.sightNode(c, &s)
	case in.Genesis == nil || in.AwaitsRestoredChain:
		s.emptyIfNew = isNewClaim
	case !ofOtherChain(c, in.Genesis):
		s.mark.Chain = in.Genesis.HashText()
		if in.Recovery.Adopted {
			s.mark.Recoveries = in.recoveriesUpTo(in.Recovery.List.Fingerprint())
		}
	}

	if s.mark.Chain != "" && !in.Treasury.IsZero() {
		s.mark.Treasury = in.Treasury.String()
	}
	return s
}

func ofOtherChain(c *corev1.PersistentVolumeClaim, genesis *view.Genesis) bool {
	createdFor := c.Annotations[desired.GenesisHashAnnotation]
	return createdFor != "" && createdFor != genesis.HashText()
}

// sightNode adds what the node on a validator's volume reports.
func (in *Input) sightNode(c *corev1.PersistentVolumeClaim, s *sighting) {
	ordinal, _ := desired.ClaimOrdinal(in.Network.Name, c.Name)
	if founder, isFounder := in.founderOn(ordinal); isFounder {
		s.mark.Chain, s.mark.Validator, s.mark.InSet = in.Genesis.HashText(), founder.String(), true
		return
	}

	address, answers := in.AnsweredAddress(ordinal)
	v := in.Pod(ordinal)
	if !answers || v.ClaimRemoved {
		return
	}
	if !v.HasChain() || v.Node.Height == 0 {
		s.empty = v.InState(api.StateAwaitingGenesis, api.StateRunning) // in other states it may not have opened its blocks
		return
	}

	// A node that catches up, as on an old volume, reports the set of its own height.
	inSet := v.Node.Validator && (in.Chain == nil || in.Validators.Get(address).Stake > 0)

	var recoveries []string
	resumes := false // the chain is about to continue with this validator
	if adopted := v.Node.Recovery; adopted != nil {
		recoveries = in.recoveriesUpTo(adopted.Fingerprint)
		record := in.Recovery.List.Find(adopted.Fingerprint)
		isMember := record != nil && record.HasMember(address)
		inSet, resumes = inSet || isMember, isMember && adopted.Pending // before the record's block too
	}

	// A copy from the backup must not count against the original. With the old keys from keysSecretRef it is in the set,
	// like the volume of a survivor, so each of these keeps the mark that it has.
	if in.AwaitsRestoredChain && !resumes {
		s.empty = !inSet
		return
	}
	s.mark.Chain, s.mark.Validator, s.mark.InSet, s.mark.Recoveries = v.Node.GenesisHash, address.String(), inSet, recoveries
}

// founderOn returns the validator of a genesis whose chain is about to begin. Its volume must not count as empty until the
// next reconcile, before which a payment may be final and the namespace deleted.
func (in *Input) founderOn(ordinal int32) (_ chain.Address, isFounder bool) {
	spec := &in.Network.Spec
	mayHaveBegun := in.Begun != "" || spec.Restore != nil || (spec.Join != nil && spec.Validators.KeysSecretRef != nil)
	address, known := in.AddressOnVolume(ordinal)
	return address, known && !mayHaveBegun && in.Genesis != nil && in.Genesis.HasValidator(address)
}

// recoveriesUpTo lists a recovery after those before it, as far as the network has their records.
func (in *Input) recoveriesUpTo(fingerprint chain.Hash) (ids []string) {
	for _, list := range []*recovery.List{in.Recovery.List, in.InvitedRecords} {
		records := list.All()
		if i := slices.IndexFunc(records, func(r *recovery.Record) bool { return r.ID == fingerprint }); i >= 0 {
			for _, record := range records[:i] {
				ids = append(ids, retained.RecoveryID(record.ID.String()))
			}
			break
		}
	}
	return append(ids, retained.RecoveryID(fingerprint.String()))
}

// markFor returns the value of [retained.Annotation] for a volume; "" if it is to have none.
func (s sighting) markFor(volume *corev1.PersistentVolume, c *corev1.PersistentVolumeClaim, now time.Time) string {
	old := retained.Parse(volume.Annotations)
	isNew := !volume.CreationTimestamp.Before(&c.CreationTimestamp)
	known := s.mark.Chain != "" || s.empty || (s.emptyIfNew && isNew)
	if !known || (old == nil && !Retained(volume)) {
		return volume.Annotations[retained.Annotation]
	}
	return retained.Update(old, s.mark, now).String()
}
