package saved

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

const newBackupClaim = "\nIf the backup is on a claim, that is new and empty too. Delete it, and bind it to the archive's volume: " +
	"see docs/archive.md#restore-from-a-volume"

// RestoreVolumes brings a network back on its own volumes, which were retained when its namespace was deleted. No block
// is lost, so it needs no recovery, and all keys and tokens come back at once.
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

	claims, released, err := r.placeClaims(ctx)
	if err != nil {
		return nil, err
	}
	writes, err := r.prepareBesideClaims()
	if err != nil {
		return nil, err
	}

	r.warnOfOldSecrets()
	if err := r.ensureNamespace(ctx); err != nil {
		return nil, err
	}
	for _, volume := range released {
		forgetOldClaim := Fields{"claimRef": Fields{"namespace": r.Namespace, "uid": nil, "resourceVersion": nil}}
		if err := c.patch(ctx, volume, "merge", Fields{"spec": forgetOldClaim}); err != nil {
			return nil, err
		}
	}
	if err := c.writeAll(ctx, slices.Concat(writes, claims)); err != nil {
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
	if volume := found[ref]; checkReleased(volume, claim) == nil && volume.Spec.text("persistentVolumeReclaimPolicy") == "Retain" {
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

// placeClaims returns the claims to create, and their volumes.
func (r *restoration) placeClaims(ctx context.Context) (claims []*Object, volumes []Ref, err error) {
	for _, claim := range r.file.Objects {
		volume, existing := claim.Spec.text("volumeName"), r.present[claim.Ref()]
		switch {
		case claim.Kind != kindClaim || volume == "" || slices.Contains(r.Except, claim.Metadata.Name):
		case existing == nil && r.live != nil:
			return nil, nil, fmt.Errorf("%s exists without %s, whose old volume must not join a network that runs: "+
				"add --except %s, or delete the PoSNetwork first", r.name, claim.Ref(), claim.Metadata.Name)
		case existing == nil:
			claims, volumes = append(claims, claim), append(volumes, Ref{kindVolume, volume})
		case existing.Spec.text("volumeName") != volume && !existing.Spec.has("dataSource"):
			return nil, nil, fmt.Errorf("%s exists, and does not have the saved volume %s: delete it, or keep it with --except %s",
				claim.Ref(), volume, claim.Metadata.Name)
		}
	}

	found, err := r.get(ctx, volumes...)
	if err != nil {
		return nil, nil, err
	}
	for i, claim := range claims {
		if err := checkReleased(found[volumes[i]], claim); err != nil {
			return nil, nil, fmt.Errorf("%s of %s %w. Nothing was changed.\nTo continue without it, add --except %s. "+
				"If no volume is left, restore from the backup, without --volumes", volumes[i], claim.Ref(), err, claim.Metadata.Name)
		}
	}
	return claims, volumes, nil
}

// checkReleased refuses a volume, which may be nil, unless it is free and was last used by a claim of this name.
func checkReleased(volume, claim *Object) error {
	if volume == nil {
		return errors.New("does not exist")
	}
	user := volume.Spec.text("claimRef.name")
	switch {
	case volume.Status.Phase == "Bound":
		return fmt.Errorf("is in use by %s in the namespace %s", user, volume.Spec.text("claimRef.namespace"))
	case user != "" && user != claim.Metadata.Name:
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
