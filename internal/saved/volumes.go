package saved

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/retained"
)

const newBackupClaim = "\nIf the backup is on a claim, that is new and empty too. Delete it, and bind it to the archive's volume: " +
	"see docs/archive.md#restore-from-a-volume"

// RestoreVolumes brings a network back on its own volumes, which were retained when its namespace was deleted. No block
// is lost, so it needs no recovery, and all keys and tokens come back at once. The volumes may be newer than the file.
func (c *Cluster) RestoreVolumes(ctx context.Context, f *File, options Options) (*Result, error) {
	r, err := c.begin(ctx, f, options)
	if err != nil {
		return nil, c.adviseOnNewChain(err, f.Name())
	}
	if r.live != nil && r.live.Status.GenesisHash == "" && r.present[configMap(r.name+genesisSuffix)] == nil {
		return nil, fmt.Errorf("%s exists with new volumes, and no genesis. Nothing was changed.\n"+
			"Suspend GitOps, run these commands, and repeat this one:\n%s", r.name, r.deleteCommands(r.name)+newBackupClaim)
	}
	if err := r.checkNotRestoredSince(ctx); err != nil {
		return nil, err
	}

	plan, err := r.planVolumes(ctx)
	if err != nil {
		return nil, err
	}
	r.catchUpWith(plan.taken)
	writes, err := r.prepareBesideClaims()
	if err != nil {
		return nil, err
	}

	r.warnOfOldSecrets()
	if err := r.ensureNamespace(ctx); err != nil {
		return nil, err
	}
	if err := r.reserve(ctx, plan); err != nil {
		return nil, err
	}
	if err := c.writeAll(ctx, slices.Concat(writes, r.claimsFor(plan.free))); err != nil {
		return nil, err
	}
	if r.ObjectsOnly {
		return r.result(stateObjectsRestored, r.plugin("status", r.name)), nil
	}

	if r.live == nil { // last: a pod whose claim is not there yet would get a new volume
		r.keepWebhookAssets()
		n := f.Network.portable()
		n.Spec = r.spec
		if err := c.write(ctx, n); err != nil {
			return nil, err
		}
	}
	return r.awaitReady(ctx)
}

// ReserveVolumes reserves the volumes of a deleted network for its claims, which its owner then has created by applying
// the PoSNetwork again. It is the return without a saved file.
func (c *Cluster) ReserveVolumes(ctx context.Context, name string, options Options) (*Result, error) {
	if !validName.MatchString(name) {
		return nil, fmt.Errorf("--network %q is not the name of a PoSNetwork", name)
	}
	live, err := c.getNetwork(ctx, name)
	if err != nil {
		return nil, err
	}
	if live != nil {
		return nil, fmt.Errorf("the PoSNetwork %s exists. Nothing was changed.\nIf it has no ledger, delete it as "+
			"docs/backup.md#return-without-a-saved-file describes, and repeat this command", name)
	}

	noFile := &File{Namespace: options.Namespace}
	r := &restoration{Cluster: c, Options: options, file: noFile, name: name, present: present{}}
	plan, err := r.planVolumes(ctx)
	if err != nil {
		return nil, err
	}
	if err := r.reserve(ctx, plan); err != nil {
		return nil, err
	}
	if recovery := recoveryOf(plan.taken); recovery != "" {
		r.Note(fmt.Sprintf("the chain has had the recovery %s: give the PoSNetwork its spec.recovery, and no spec.restore", recovery))
	}
	return r.result(stateVolumesReserved, "create the namespace, the Secrets and claims that the spec names, and then the PoSNetwork"), nil
}

// catchUpWith adapts the spec of a file that is older than the volumes.
func (r *restoration) catchUpWith(taken []retained.Volume) {
	if r.live != nil {
		return
	}

	// Validators that were added since the save may be needed for a quorum.
	replicas := 0
	for _, v := range taken {
		ordinal, ofValidator := retained.Ordinal(r.name, v.Claim)
		isAdded := r.file.find(Ref{kindClaim, v.Claim}) == nil && !v.Began().Before(r.file.SavedAt)
		if ofValidator && isAdded && (v.Mark == nil || v.Mark.InSet) {
			replicas = max(replicas, ordinal+1)
		}
	}
	r.spec.visit("validators.replicas", func(validators Fields, key string) {
		if saved, err := strconv.Atoi(fmt.Sprint(validators[key])); err == nil && saved < replicas {
			validators[key] = replicas
			r.Warn(fmt.Sprintf("the network has had %d validators since the save, and needs that spec.validators.replicas", replicas))
		}
	})

	// The nodes remember their recoveries. With older records, the operator would wait for them to adopt those.
	known, _ := r.recoveries() // planVolumes has checked them
	recovery := recoveryOf(taken)
	isKnown := recovery == retained.RecoveryID(known.Fingerprint().String()) ||
		recovery == retained.RecoveryID(r.spec.text("recovery.fingerprint"))
	if recovery != "" && !isKnown {
		r.spec.remove("recovery")
		r.Except = append(slices.Clip(r.Except), r.name+recoveriesSuffix)
		r.Recoveries = nil
		r.Warn(fmt.Sprintf("the file lacks the recovery %s, which the volumes have adopted. The validators run without it, "+
			"but the backup stops, and no new pod can join: set spec.recovery as in docs/recovery.md#on-kubernetes, "+
			"and save again", recovery))
	}
}

// recoveryOf is the newest recovery of the validators among the volumes, or "".
func recoveryOf(taken []retained.Volume) string {
	for _, v := range taken {
		if v.Mark != nil && v.Mark.Role == retained.Validator {
			return v.Mark.Recovery() // they all have the same
		}
	}
	return ""
}

// keepWebhookAssets names POS for each webhook that has run without assets, and comes back without its claim. The operator
// would refuse it as a new one.
func (r *restoration) keepWebhookAssets() {
	r.spec.visit("webhooks.assets", func(webhook Fields, key string) {
		claim := r.name + "-webhook-" + webhook.text("name")
		if !webhook.has(key) && r.file.find(Ref{kindClaim, claim}) != nil && slices.Contains(r.Except, claim) {
			webhook[key] = []any{"POS"}
		}
	})
}

// checkNotRestoredSince refuses to start the old validators beside those that a restore from the backup has made.
func (r *restoration) checkNotRestoredSince(ctx context.Context) error {
	others, err := r.sameChain(ctx)
	for _, n := range others {
		if n.Metadata.Name == r.name && n.Spec.has("restore") {
			return fmt.Errorf("this chain has been restored from its backup in the namespace %s, so its old validators "+
				"would fork it. Nothing was changed", n.Metadata.Namespace)
		}
	}
	return err
}

// warnOfRetainedVolumes is for a restore from the backup, which accepts a loss that these volumes would avoid.
func (r *restoration) warnOfRetainedVolumes(ctx context.Context) {
	claim := r.file.find(firstClaim(r.name))
	if r.Rehearsal || claim == nil || claim.Spec.text("volumeName") == "" {
		return
	}
	ref := Ref{kindVolume, claim.Spec.text("volumeName")}
	found, _ := r.get(ctx, ref) // most users may not read volumes
	if volume := found[ref]; checkReleased(volume, claim.Metadata.Name) == nil && volume.isRetained() {
		r.Warn(fmt.Sprintf("%s of the lost network still exists, and may have more blocks than the backup: "+
			"before you plan a recovery, consider deleting this restore, and repeating it with --volumes", ref))
	}
}

// prepareBesideClaims returns the Secrets and the ConfigMaps that must be written.
func (r *restoration) prepareBesideClaims() ([]*Object, error) {
	var wanted []*Object
	for _, o := range r.file.Objects {
		if o.Ref().isData() && !o.isOfClient(r.name) { // see hasTokens
			wanted = append(wanted, o)
		}
	}
	if r.Recoveries != nil {
		records, err := r.addRecoveries()
		if err != nil {
			return nil, err
		}
		if records != nil {
			wanted = append(wanted, records)
		}
	}

	wanted, err := r.withoutUnusableCertificate(wanted)
	if err != nil {
		return nil, err
	}
	writes, err := r.place(wanted)
	if err != nil {
		return nil, err
	}
	r.warnOfAbsent(lastingReferencesOf(r.spec), writes)
	return writes, nil
}

// claimsFor returns the claims to create for volumes. That of the backup is the owner's.
func (r *restoration) claimsFor(volumes []reservation) (claims []*Object) {
	for _, v := range volumes {
		saved := r.file.find(Ref{kindClaim, v.claim})
		switch {
		case saved != nil && saved.Spec.text("volumeName") == v.Metadata.Name:
			claims = append(claims, saved)
		case saved != nil || retained.RoleOf(r.name, v.claim) != "":
			claims = append(claims, r.newClaim(v, saved))
		}
	}
	return claims
}

// newClaim is the claim of a volume that the file does not know. saved is the earlier claim of that name, or nil.
func (r *restoration) newClaim(v reservation, saved *Object) *Object {
	claim := &Object{APIVersion: "v1", Kind: kindClaim, Metadata: Metadata{Name: v.claim}}
	switch first := r.file.find(firstClaim(r.name)); {
	case saved != nil:
		claim.Metadata = saved.portable().Metadata
		delete(claim.Metadata.Annotations, addressAnnotation) // of the earlier volume
	case retained.RoleOf(r.name, v.claim) == retained.Validator && first != nil:
		claim.Metadata.Labels = first.Metadata.Labels
	default:
		claim.Metadata.Labels = map[string]string{managedByLabel: operatorName, networkLabel: r.name, componentLabel: "validator"}
		if component, ofCompanion := strings.CutPrefix(v.claim, r.name+"-"); ofCompanion {
			claim.Metadata.Labels[componentLabel] = component
		}
	}

	// Kubernetes binds only a claim that fits, and the class or the size may have changed since the save.
	claim.Spec = Fields{
		"volumeName": v.Metadata.Name, "storageClassName": v.Spec.text("storageClassName"),
		"resources": Fields{"requests": Fields{"storage": v.Spec.text("capacity.storage")}},
	}
	claim.Spec.copyFrom(v.Spec, "accessModes")
	claim.Spec.copyFrom(v.Spec, "volumeMode")
	return claim
}

// checkReleased refuses a volume, which may be nil, unless it is free and was last used by a claim of this name.
func checkReleased(volume *Object, claim string) error {
	if volume == nil {
		return errors.New("does not exist")
	}
	user := volume.Spec.text("claimRef.name")
	switch {
	case volume.Status.Phase == "Bound":
		return fmt.Errorf("is in use by %s in the namespace %s", user, volume.Spec.text("claimRef.namespace"))
	case user != "" && user != claim:
		return fmt.Errorf("was last used by the claim %s", user)
	case volume.Metadata.DeletionTimestamp != "":
		return errors.New("is being deleted")
	}
	return nil
}

func (r *restoration) awaitReady(ctx context.Context) (*Result, error) {
	if r.Wait == 0 || r.spec.isTrue("stopped") || r.spec.isTrue("paused") {
		return r.result(stateObjectsRestored, r.plugin("status", r.name)), nil
	}

	n, err := r.await(ctx, r.name, r.Wait, func(s *Status) progress {
		ready := s.condition("Ready")
		return progress{done: ready.isTrue(), text: ready.describe(), problem: r.stalledProblem(r.name, s)}
	})
	if err != nil {
		return nil, err
	}
	result := r.result(stateReady, r.plugin("status", r.name))
	result.Height = n.Status.Height
	return result, nil
}
