package saved

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"filippo.io/age"

	"github.com/posnet/posnet/internal/retained"
	"github.com/posnet/posnet/node/recovery"
)

// RehearsalWarning is what the person who rehearses a restore must know.
const RehearsalWarning = "a rehearsal has the genesis of the real chain, so a payment that you sign in it is valid " +
	"there too: sign only what you would pay"

// Options are the choices of the person who restores.
type Options struct {
	// Namespace is that of the [Cluster].
	Namespace string
	// Except names objects that stay as the namespace has them, or lacks them.
	Except []string
	// Recoveries replace the records of the file, which they must include. They may be nil.
	Recoveries *recovery.List
	// ObjectsOnly leaves the PoSNetwork to its owner.
	ObjectsOnly bool
	// Wait limits the wait for the operator. With 0 there is none.
	Wait time.Duration

	// Volumes are those that the owner has chosen for a return that is in doubt.
	Volumes []string

	// The other fields are only for a restore from the continuous backup.

	// Identities decrypt the backup.
	Identities []age.Identity
	// Credentials read the bucket. Without any, those of spec.backup are used.
	Credentials Credentials
	// Rehearsal, Before, Since and TrustHash become the fields of spec.restore.
	Rehearsal                bool
	Before, Since, TrustHash string
}

// Result is where a command has left a network.
type Result struct {
	Network   string `json:"network"`
	Namespace string `json:"namespace"`
	// State is ObjectsRestored, VolumesReserved, Restoring, Restored, Recovering, Ready or Open.
	State  string `json:"state"`
	Height uint64 `json:"height,omitempty"`
	Dates
	// Changed names what the original network has changed since the file was saved.
	Changed []string `json:"changed,omitempty"`
	// Commit has the fields that the owner adds to the spec, after a restore of only the objects.
	Commit Fields `json:"commit,omitempty"`
	// Next are the commands that come next.
	Next []string `json:"next,omitempty"`
}

// The values of [Result.State] that are no reason in the status.
const (
	stateObjectsRestored = "ObjectsRestored"
	stateVolumesReserved = "VolumesReserved"
	stateRecovering      = "Recovering"
	stateReady           = "Ready"
	stateOpen            = "Open"
)

// restoration is one run of a command that puts a file back.
type restoration struct {
	*Cluster
	Options
	file *File
	name string // of the network

	live    *Object // the PoSNetwork in the namespace; nil if there is none
	stage   stage
	spec    Fields  // what the network's spec is to be
	present present // the objects that the file or that spec names, as the namespace has them
	access  *Object // the Secret NAME-restore of an earlier run; nil if there is none

	changed      []string // see [Result.Changed]
	setsWebhooks bool     // spec.webhooks has got the first block of a webhook
}

// isSavedNetwork reports whether the PoSNetwork that was saved still exists in the namespace.
func (r *restoration) isSavedNetwork() bool {
	return r.live != nil && r.live.Metadata.UID == r.file.UID
}

// begin reads the namespace, and refuses one that has another chain under this name.
func (c *Cluster) begin(ctx context.Context, f *File, options Options) (r *restoration, err error) {
	r = &restoration{Cluster: c, Options: options, file: f, name: f.Name(), spec: f.Network.Spec.clone()}
	r.live, err = c.getNetwork(ctx, r.name)
	if err != nil {
		return nil, err
	}
	if r.live != nil {
		r.spec = r.live.Spec.clone()
	}
	if r.spec.text("api.tokenSecret") == "" {
		r.spec.remove("api.tokenSecret") // the API server refuses a new empty one
	}

	refs := []Ref{accessOf(r.name), firstClaim(r.name), configMap(r.name + genesisSuffix), tokenSecretOf(r.name, r.spec)}
	refs = slices.Concat(refs, refsOf(referencesOf(r.spec)), refsOf(referencesOf(f.Network.Spec)))
	for _, o := range f.Objects {
		refs = append(refs, o.Ref())
	}
	if list, _ := r.recoveries(); list != nil { // addRecoveries reports the error
		refs = append(refs, r.recoveryMapOf(list))
	}
	r.present, err = c.get(ctx, distinct(refs)...)
	if err != nil {
		return nil, err
	}

	for _, name := range r.Except {
		mayBeNewer := retained.RoleOf(r.name, name) != "" || name == r.spec.text("backup.claimName")
		if !mayBeNewer && !slices.ContainsFunc(refs, func(ref Ref) bool { return ref.Name == name }) {
			return nil, fmt.Errorf("--except %s: neither the file nor the spec has an object of this name", name)
		}
	}
	if access := r.present[accessOf(r.name)]; isAccess(access) {
		r.access = access
	}
	return r, r.checkChain()
}

func distinct(refs []Ref) (once []Ref) {
	for _, ref := range refs {
		if !slices.Contains(once, ref) {
			once = append(once, ref)
		}
	}
	return once
}

// Restore brings a network back from its continuous backup, as far as the state Restored. A recovery continues it.
func (c *Cluster) Restore(ctx context.Context, f *File, options Options) (*Result, error) {
	r, err := c.begin(ctx, f, options)
	if err != nil {
		return nil, c.adviseOnNewChain(err, f.Name())
	}
	if err := r.findStage(ctx); err != nil {
		return nil, err
	}
	if r.stage == stageRecovered {
		c.Note("the ledger is restored already, and its recovery is adopted: nothing was changed")
		return r.result(stateRecovering, r.plugin("open", r.name)), nil
	}

	writes, err := r.prepare()
	if err != nil {
		return nil, err
	}
	r.compareWithOriginal(ctx)
	r.warnOfOldSecrets()

	if err := r.ensureNamespace(ctx); err != nil {
		return nil, err
	}
	if err := c.writeAll(ctx, writes); err != nil {
		return nil, err
	}
	if r.ObjectsOnly {
		return r.leaveToOwner(), nil
	}

	if err := r.declare(ctx); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(writes, isAccess) {
		r.retryFailedPods(ctx)
	}
	return r.awaitRestored(ctx)
}

// prepare computes the spec, and returns the objects to write before it, in their order. It changes nothing.
func (r *restoration) prepare() ([]*Object, error) {
	backup := r.backup()
	if backup == nil {
		return nil, errors.New("the network was saved without spec.backup, so only its volumes have the ledger: " +
			"if they were retained, add --volumes")
	}
	access, err := r.newAccess(backup)
	if err != nil {
		return nil, err
	}
	if err := r.adaptSpec(backup, access); err != nil {
		return nil, err
	}
	records, err := r.addRecoveries()
	if err != nil {
		return nil, err
	}

	wanted, err := r.wantedObjects(records)
	if err != nil {
		return nil, err
	}
	temporaryToken, wanted := r.holdToken(access, wanted)
	writes, err := r.place(wanted)
	if err != nil {
		return nil, err
	}

	// NAME-restore follows the objects, so it proves that they are back. It precedes the token that it keeps aside.
	writes = slices.Concat(writes, r.accessWrites(access), temporaryToken)
	r.warnOfAbsent(referencesOf(r.spec), writes)
	return writes, nil
}

// declare creates the PoSNetwork, or gives the one that exists its spec.restore.
func (r *restoration) declare(ctx context.Context) error {
	if r.live == nil {
		return r.write(ctx, r.newNetwork())
	}

	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value any    `json:"value,omitempty"`
	}
	if r.stage == stageLost && r.live.Spec.has("restore") {
		// Each spec.restore acts once. The operator forgets an earlier one when it sees a spec without it.
		if err := r.patch(ctx, r.live.Ref(), "json", []operation{{Op: "remove", Path: "/spec/restore"}}); err != nil {
			return err
		}
		if _, err := r.await(ctx, r.name, max(r.Wait, time.Minute), untilObserved); err != nil {
			return err
		}
		r.live.Spec.remove("restore")
	}

	var patch []operation
	for _, field := range []string{"recovery", "restore", "webhooks"} {
		if r.spec.has(field) && !sameJSON(r.spec[field], r.live.Spec[field]) {
			patch = append(patch, operation{"add", "/spec/" + field, r.spec[field]})
		}
	}
	if len(patch) == 0 {
		return nil
	}
	r.Note("setting spec.restore of the PoSNetwork " + r.name)
	return r.patch(ctx, r.live.Ref(), "json", patch)
}

// retryFailedPods spares pods the kubelet's delay of up to five minutes, after their credentials were corrected.
func (r *restoration) retryFailedPods(ctx context.Context) {
	if r.live == nil || !r.live.Status.reports(reasonRestoreFailed) {
		return
	}
	for _, ordinal := range r.live.Status.unstartedPods() {
		if err := r.delete(ctx, Ref{"Pod", fmt.Sprintf("%s-%d", r.name, ordinal)}); err != nil {
			r.Warn(err.Error() + "; it tries again by itself within five minutes")
		}
	}
}

func (r *restoration) leaveToOwner() *Result {
	result := r.result(stateObjectsRestored, r.plugin("status", r.name))
	result.Commit = Fields{"restore": r.spec["restore"]}
	if r.spec.has("recovery") {
		result.Commit["recovery"] = r.spec["recovery"]
	}
	if r.setsWebhooks {
		result.Commit["webhooks"] = r.spec["webhooks"]
	}
	return result
}

func (r *restoration) result(state string, next ...string) *Result {
	return &Result{
		Network: r.name, Namespace: r.Namespace, State: state, Next: next,
		SavedAt: r.file.SavedAt, Changed: r.changed,
	}
}
