package saved

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/restorerules"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// backup returns spec.backup, or nil. That of a network in the cluster may be newer than the file's.
func (r *restoration) backup() Fields {
	for _, spec := range []Fields{r.spec, r.file.Network.Spec} {
		if backup, found := spec["backup"].(map[string]any); found {
			return Fields(backup).clone()
		}
	}
	return nil
}

// adaptSpec makes the spec one that restores from a backup, with the keys and credentials in access.
func (r *restoration) adaptSpec(backup Fields, access *Object) error {
	if r.live == nil {
		r.spec.remove(restorerules.Cleared.Paths()...)
		genesis := r.file.find(configMap(r.name + genesisSuffix))
		if genesis != nil && genesis.Metadata.Annotations[privateAnnotation] != "" && !r.spec.has("private") {
			r.spec["private"] = true // only the genesis ConfigMap said so, which comes from the backup without that
		}
	}
	if r.Rehearsal && r.live == nil {
		isolate(r.spec)
	}
	r.keepWebhookStarts()
	r.spec["restore"] = r.restoreSpec(backup, access)
	return r.checkValidatorKeys()
}

// isolate removes what would give a rehearsal the credentials or the addresses of the real network.
func isolate(spec Fields) {
	if spec.text("api.tokenSecret") != "" {
		spec.set("api.requireToken", true)
	}
	spec.remove(restorerules.Withheld.Paths()...)
	restorerules.Isolate(spec)
}

// keepWebhookStarts has each webhook begin where it began. Its receiver would take earlier payments for new ones.
func (r *restoration) keepWebhookStarts() {
	if r.isSavedNetwork() {
		return // its status has these heights
	}
	r.spec.visit("webhooks.from", func(webhook Fields, key string) {
		name := webhook.text("name")
		if webhook.has(key) {
			return
		}

		switch from := r.file.webhookStart(name); {
		case from == 0:
			r.Warn(fmt.Sprintf("the file does not say where the webhook %s began, so it posts from block 1: if it was "+
				"added to a running network, set its field from before you plan the recovery", name))
		case from > 1:
			webhook[key], r.setsWebhooks = from, true
			r.Note(fmt.Sprintf("the webhook %s begins where it began: if Git holds your spec, commit its from: %d", name, from))
		}
	})
}

// webhookStart is the first block of a webhook whose spec names none, or 0 if that is unknown.
func (f *File) webhookStart(name string) uint64 {
	claim := f.find(Ref{kindClaim, f.Name() + "-webhook-" + name})
	if claim == nil {
		return 0
	}
	from, _ := strconv.ParseUint(claim.Metadata.Annotations[fromAnnotation], 10, 63)
	return from
}

func (r *restoration) restoreSpec(backup Fields, access *Object) map[string]any {
	texts := map[string]string{
		"genesisHash": r.file.GenesisHash.String(), "before": r.Before, "since": r.Since, "trustHash": r.TrustHash,
	}
	if access.value(identityKey) != "" {
		texts["identitySecret"] = access.Metadata.Name
	}
	if access.value(AccessKeyID) != "" {
		texts["credentialsSecret"] = access.Metadata.Name
	} else {
		texts["serviceAccountName"] = backup.text("serviceAccountName")
	}

	restore := Fields{}
	for _, path := range restorerules.ReachesArchive.Paths() {
		restore.copyFrom(backup, strings.TrimPrefix(path, "backup."))
	}
	if earlier, exists := r.spec["restore"].(map[string]any); exists && r.stage != stageLost {
		restore.copyFrom(earlier, "podTemplate") // its owner may have corrected it after a failure
	}
	for field, text := range texts {
		if text != "" {
			restore[field] = text
		}
	}
	if r.Rehearsal {
		restore["rehearsal"] = true
	}
	return restore
}

// checkValidatorKeys sees to it that no pod gets a key that may have signed a lost block.
func (r *restoration) checkValidatorKeys() error {
	ref := secret(r.spec.text(keysField))
	old, supplied := r.file.find(ref), r.present[ref]
	switch {
	case ref.Name == "":
		return nil
	case supplied == nil && r.live == nil && !r.ObjectsOnly:
		r.spec.remove("validators.keysSecretRef")
		r.Warn(fmt.Sprintf("the keys in %s may have signed lost blocks, so the pods generate their own, and the spec has no "+
			"validators.keysSecretRef: remove it in Git too", ref))
	case supplied == nil:
		r.Warn(fmt.Sprintf("the saved keys may have signed lost blocks, and are not put back: create %s with new keys", ref))
	case old != nil && sharesAKey(old, supplied):
		return fmt.Errorf("%s has keys of the lost validators, which may have signed lost blocks and must never sign "+
			"again: put new keys into it, and repeat this command", ref)
	}
	return nil
}

func sharesAKey(a, b *Object) bool {
	keys := map[string]bool{}
	for name, value := range a.Data {
		keys[value] = strings.HasSuffix(name, ".pem")
	}
	for _, value := range b.Data {
		if keys[value] {
			return true
		}
	}
	return false
}

// recoveries returns the newest records that the chain is known to have; nil if it has had no recovery.
func (r *restoration) recoveries() (newest *recovery.List, err error) {
	kept := r.file.find(configMap(r.name + recoveriesSuffix))
	for _, key := range []string{"recovery", "invited-recovery"} {
		if kept.value(key) == "" {
			continue
		}
		list, err := recovery.Parse([]byte(kept.value(key)))
		if err != nil {
			return nil, fmt.Errorf("read the saved %s: %w", kept.Ref(), err)
		}
		if list.Includes(newest) {
			newest = list
		}
	}

	if r.Recoveries == nil {
		return newest, nil
	}
	if err := r.Recoveries.CheckGenesis(r.file.GenesisHash); err != nil {
		return nil, fmt.Errorf("--recovery: %w", err)
	}
	if !r.Recoveries.Includes(newest) {
		return nil, fmt.Errorf("--recovery does not continue the recovery %s, which the saved network had adopted: "+
			"give a newer file, or none", newest.Fingerprint().Short())
	}
	return r.Recoveries, nil
}

// recoveryMapOf is the ConfigMap for records: the one that the spec has for them, or else one named as plan does.
func (r *restoration) recoveryMapOf(list *recovery.List) Ref {
	fingerprint := list.Fingerprint().String()
	if r.spec.text("recovery.fingerprint") == fingerprint {
		return configMap(r.spec.text("recovery.configMap"))
	}
	return configMap(r.name + "-recovery-" + fingerprint[:8])
}

// addRecoveries names the newest records in the spec, so that no pod restores a branch that they have ended. It returns
// their ConfigMap, unless that exists or is not needed.
func (r *restoration) addRecoveries() (*Object, error) {
	list, err := r.recoveries()
	if err != nil || list == nil {
		return nil, err
	}

	// A network in the cluster may know of a later recovery than the file.
	var named chain.Hash
	namesLater := named.UnmarshalText([]byte(r.spec.text("recovery.fingerprint"))) == nil && list.Find(named) == nil
	keepsOwn := r.present[configMap(r.name+recoveriesSuffix)] != nil
	knowsBetter := r.Recoveries == nil && (namesLater || keepsOwn)
	if r.live != nil && (knowsBetter || r.live.Status.reports(reasonRestored)) {
		return nil, nil
	}

	ref := r.recoveryMapOf(list)
	r.spec["recovery"] = map[string]any{"configMap": ref.Name, "fingerprint": list.Fingerprint().String()}
	if r.present[ref] != nil || r.file.find(ref) != nil {
		return nil, nil // the operator compares its fingerprint
	}
	return &Object{
		APIVersion: "v1", Kind: kindConfigMap, Metadata: Metadata{Name: ref.Name},
		Immutable: true, Data: map[string]string{recoveryKey: string(list.MarshalFile())},
	}, nil
}

// newNetwork is the PoSNetwork for a restore from the continuous backup.
func (r *restoration) newNetwork() *Object {
	n := r.file.Network.portable()
	n.Spec = r.spec

	// These were decisions about the lost network, such as to open it after an earlier restore.
	maps.DeleteFunc(n.Metadata.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, group) })
	if r.Rehearsal {
		n.Metadata.Labels, n.Metadata.Annotations = nil, nil // or GitOps would take it for the original
	}
	return n
}

func sameJSON(a, b any) bool {
	first, _ := json.Marshal(a) // both come from JSON
	second, _ := json.Marshal(b)
	return bytes.Equal(first, second)
}
