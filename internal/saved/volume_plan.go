package saved

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/retained"
)

// volumePlan is what a return does with the PersistentVolumes.
type volumePlan struct {
	taken []retained.Volume
	// free are those of them whose claims do not exist yet.
	free []reservation
	// rivals are other volumes that are reserved for one of these claims, which could get either.
	rivals []Ref
}

// reservation is a PersistentVolume, and the claim that is to get it.
type reservation struct {
	*Object
	claim string
}

// planVolumes chooses the volumes of a return, and refuses unless each is free or has its claim. It changes nothing.
func (r *restoration) planVolumes(ctx context.Context) (*volumePlan, error) {
	claims, err := r.read(ctx, "get", "persistentvolumeclaims")
	if err != nil {
		return nil, err
	}
	for _, claim := range claims {
		r.present[claim.Ref()] = claim
	}
	question, err := r.describeReturn(claims)
	if err != nil {
		return nil, err
	}

	all, err := r.read(ctx, "get", "persistentvolumes")
	if isForbidden(err) && r.hasSavedClaims(question) {
		return &volumePlan{}, nil // no volume is bound here, as when only the PoSNetwork was deleted
	}
	if err != nil {
		return nil, fmt.Errorf("%w; choosing the volumes needs the permission to list PersistentVolumes", err)
	}
	objects, volumes := map[string]*Object{}, describeVolumes(all, question.Saved)
	for _, o := range all {
		objects[o.Metadata.Name] = o
	}

	choice, err := retained.Choose(question, volumes)
	if err != nil {
		return nil, fmt.Errorf("--use-volume: %w. Nothing was changed. Without the flag, the command lists the candidates", err)
	}
	if len(choice.Doubts) > 0 {
		return nil, doubtError(choice)
	}
	if err := r.checkComplete(question, choice.Taken, objects); err != nil {
		return nil, err
	}

	plan := &volumePlan{taken: choice.Taken}
	for _, v := range choice.Taken {
		if err := r.addToPlan(plan, v, objects[v.Name], all); err != nil {
			return nil, err
		}
	}
	return plan, nil
}

// describeReturn is what the options, the file and the claims of the namespace say about the return.
func (r *restoration) describeReturn(claims []*Object) (retained.Return, error) {
	f := r.file
	question := retained.Return{
		Network: r.name, Namespace: f.Namespace, Target: r.Namespace, Chosen: r.Volumes, Except: slices.Clone(r.Except),
		Treasury: f.Treasury, Saved: map[string]string{}, SavedAt: f.SavedAt,
	}
	if !f.GenesisHash.IsZero() {
		question.Chain = f.GenesisHash.String()
	}
	for _, o := range f.Objects {
		if volume := o.Spec.text("volumeName"); o.Kind == kindClaim && volume != "" {
			question.Saved[o.Metadata.Name] = volume
		}
	}
	for _, claim := range claims {
		if claim.Spec.has("dataSource") { // the owner restores it from a copy
			question.Except = append(question.Except, claim.Metadata.Name)
		}
	}

	list, err := r.recoveries()
	for _, record := range list.All() {
		question.Recoveries = append(question.Recoveries, retained.RecoveryID(record.ID.String()))
	}
	return question, err
}

// hasSavedClaims reports whether there is a file, and the namespace has each of its claims with the saved volume.
func (r *restoration) hasSavedClaims(question retained.Return) bool {
	for claim, volume := range question.Saved {
		existing := r.present[Ref{kindClaim, claim}]
		if !slices.Contains(question.Except, claim) && (existing == nil || existing.Spec.text("volumeName") != volume) {
			return false
		}
	}
	return question.Chain != ""
}

// describeVolumes leaves out those that neither have a mark, nor are retained, nor are in the file.
func describeVolumes(all []*Object, saved map[string]string) (volumes []retained.Volume) {
	for _, o := range all {
		v := retained.Volume{
			Name: o.Metadata.Name, Namespace: o.Spec.text("claimRef.namespace"), Claim: o.Spec.text("claimRef.name"),
			Created: o.Metadata.CreationTimestamp, Mark: retained.Parse(o.Metadata.Annotations),
		}
		isSaved := false
		for claim, name := range saved {
			if name == v.Name {
				v.Claim, isSaved = claim, true
			}
		}
		if isSaved || v.Mark != nil || o.isRetained() {
			volumes = append(volumes, v)
		}
	}
	return volumes
}

// isRetained reports whether a PersistentVolume outlives its claim.
func (o *Object) isRetained() bool {
	return o.Spec.text("persistentVolumeReclaimPolicy") == "Retain" && o.Metadata.DeletionTimestamp == ""
}

// doubtError lists the candidates, and says how to choose.
func doubtError(choice retained.Choice) error {
	text := "it is not certain which volumes hold the newest ledger. Nothing was changed. The candidates are:\n" +
		listVolumes(choice.Doubts)
	if len(choice.Taken) > 0 {
		text += "The other claims would get:\n" + listVolumes(choice.Taken)
	}
	return fmt.Errorf("%sRepeat the command with --use-volume NAME for the right candidate of each claim, or with --except CLAIM "+
		"to do without it.\nAn outdated volume undoes payments: see docs/backup.md#which-volumes-return", text)
}

func listVolumes(volumes []retained.Volume) string {
	var text strings.Builder
	for _, v := range volumes {
		fmt.Fprintf(&text, "  %s  %s  in %s since %s", v.Claim, v.Name, v.Namespace, v.Began().UTC().Format(time.RFC3339))
		switch m := v.Mark; {
		case m == nil:
			text.WriteString(", without a mark")
		case m.Recovery() == "":
			fmt.Fprintf(&text, ", chain %.16s", m.Chain)
		default:
			fmt.Fprintf(&text, ", chain %.16s after the recovery %s", m.Chain, m.Recovery())
		}
		if v.Mark != nil && v.Mark.InSet {
			fmt.Fprintf(&text, ", validator %s has been in the set", v.Mark.Validator)
		}
		text.WriteString("\n")
	}
	return text.String()
}

// checkComplete refuses if a saved volume is gone and has no successor, or if no validator gets a volume.
func (r *restoration) checkComplete(question retained.Return, taken []retained.Volume, objects map[string]*Object) error {
	for _, claim := range slices.Sorted(maps.Keys(question.Saved)) {
		volume := question.Saved[claim]
		switch {
		case slices.Contains(question.Except, claim):
		case slices.ContainsFunc(taken, func(v retained.Volume) bool { return v.Claim == claim }):
		case objects[volume] == nil:
			return unusableError(volume, claim, checkReleased(nil, claim))
		default:
			r.Note(fmt.Sprintf("%s gets no volume: %s is superseded, or has never held this ledger", claim, volume))
		}
	}

	ofValidator := func(claim string) bool { return retained.RoleOf(r.name, claim) == retained.Validator }
	hasValidator := slices.ContainsFunc(taken, func(v retained.Volume) bool { return ofValidator(v.Claim) })
	if hasValidator || (question.Chain != "" && slices.ContainsFunc(question.Except, ofValidator)) {
		return nil
	}
	return fmt.Errorf("no validator's volume of %s in the namespace %s holds its ledger: each is gone, or a recovery has superseded it. "+
		"Nothing was changed.\nCheck the names, or restore from the backup, without --volumes", r.name, question.Namespace)
}

func unusableError(volume, claim string, why error) error {
	return fmt.Errorf("%s of %s %w. Nothing was changed.\nTo continue without it, add --except %s. "+
		"If no volume is left, restore from the backup, without --volumes", Ref{kindVolume, volume}, Ref{kindClaim, claim}, why, claim)
}

// addToPlan checks that a chosen volume has its claim, or can get it.
func (r *restoration) addToPlan(plan *volumePlan, v retained.Volume, volume *Object, all []*Object) error {
	ref := Ref{kindClaim, v.Claim}
	existing := r.present[ref]
	ofBackup := v.Mark != nil && v.Mark.Role == retained.Backup
	ofOtherBackup := ofBackup && r.file.Network != nil && v.Claim != r.spec.text("backup.claimName")
	isUnavailable := (existing != nil && existing.Spec.has("volumeName")) || checkReleased(volume, v.Claim) != nil
	switch {
	case existing != nil && existing.Spec.text("volumeName") == v.Name:
		return nil
	case ofBackup && r.live != nil: // the archive of a network that runs is its owner's choice
		return nil
	case ofOtherBackup && isUnavailable: // the backup has moved, and the spec does not need this archive
		r.Note(fmt.Sprintf("%s has the archive that was on the claim %s, and stays as it is", volume.Ref(), v.Claim))
		return nil
	case existing != nil && (!ofBackup || existing.Spec.has("volumeName")):
		return fmt.Errorf("%s exists, and does not have the volume %s, which holds its newest data. Nothing was changed.\n"+
			"Delete the claim, or keep it with --except %s", ref, v.Name, v.Claim)
	case r.live != nil:
		return fmt.Errorf("%s exists without %s, whose old volume must not join a network that runs: "+
			"add --except %s, or delete the PoSNetwork first", r.name, ref, v.Claim)
	}
	if err := checkReleased(volume, v.Claim); err != nil {
		return unusableError(v.Name, v.Claim, err)
	}

	plan.free = append(plan.free, reservation{volume, v.Claim})
	for _, other := range all {
		isReserved := other.Spec.text("claimRef.name") == v.Claim && other.Spec.text("claimRef.namespace") == r.Namespace &&
			other.Spec.text("claimRef.uid") == ""
		if other != volume && isReserved && other.isRetained() {
			plan.rivals = append(plan.rivals, other.Ref())
		}
	}
	return nil
}

// noClaim is a UID that no claim has. A volume that names it is Released.
const noClaim = "00000000-0000-0000-0000-000000000000"

// reserve lets only the planned claims of the namespace bind the free volumes, and bind no others.
func (r *restoration) reserve(ctx context.Context, plan *volumePlan) error {
	for _, rival := range plan.rivals {
		if err := r.patch(ctx, rival, "merge", Fields{"spec": Fields{"claimRef": Fields{"uid": noClaim}}}); err != nil {
			return err
		}
		r.Note(fmt.Sprintf("%s is no longer reserved", rival))
	}
	for _, v := range plan.free {
		claim := Fields{"namespace": r.Namespace, "name": v.claim, "uid": nil, "resourceVersion": nil}
		if err := r.patch(ctx, v.Ref(), "merge", Fields{"spec": Fields{"claimRef": claim}}); err != nil {
			return err
		}
		r.Note(fmt.Sprintf("reserved %s for the claim %s", v.Ref(), v.claim))
	}
	return nil
}
