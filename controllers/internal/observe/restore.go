package observe

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// observeRestore finds out how far the network is with spec.restore, and what waits for it.
func (r *Reader) observeRestore(ctx context.Context, o *view.Observation) error {
	in := restoringInput(o, r.Now())
	state := restoring.Decide(in)
	access := restoringAccess(o, &in)

	if state.Active || access.Hold != nil {
		var err error
		declared := &r.Objects.Network.Spec // that of a rehearsal lacks spec.backup
		access.Secrets, err = r.existingSecrets(ctx, state.SecretsToRead(declared, access.Hold))
		if err != nil {
			return err
		}
		access.Tokens, err = r.generatedTokens(ctx, o.Network, o.Private)
		if err != nil {
			return err
		}
	}
	o.Restore = state.WithHold(in, access)
	return nil
}

func restoringInput(o *view.Observation, now time.Time) restoring.Input {
	n := o.Network
	in := restoring.Input{
		Network:    n.Name,
		Namespace:  n.Namespace,
		Spec:       n.Spec.Restore,
		Record:     kube.ReadRecord[*restoring.Record](o.Validators().HistoryHolder(), desired.RestoreAnnotation),
		Rehearsal:  o.Rehearsal,
		Genesis:    cmp.Or(o.Cluster().KnownGenesisHash(), o.Cluster().GenesisDecision().Hash),
		Stored:     o.Genesis != nil,
		New:        o.StatefulSet == nil,
		InTemplate: o.StatefulSet != nil && desired.Restores(&o.StatefulSet.Spec.Template.Spec),
		Quorum:     o.Chain != nil && o.Chain.Host != "" && o.Chain.Status.Height > 0 && o.Chain.SeesQuorum(),
		Lost:       view.DegradedFor(&n.Status, v1alpha1.ReasonChainLost),
		Reached:    uint64(view.HighestBlock(&n.Status).Height),
		Backup:     o.Cluster().BackupHeight(),
		Recovering: o.Recovery.UnderWay(),
		Disagree:   o.Check.Disagreement != "",
		Shared:     o.Validators().Shared(),
	}
	if ready := apimeta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionReady); ready != nil {
		in.Restoring = ready.Reason == v1alpha1.ReasonRestoring || ready.Reason == v1alpha1.ReasonRestoreFailed
	}
	for ordinal := range o.Cluster().CurrentReplicas() {
		in.Pods = append(in.Pods, restoringPod(o.Validators(), o.PodTemplate(), ordinal, now))
	}
	return in
}

func restoringPod(vs *view.Validators, template *view.PodTemplate, ordinal int32, now time.Time) restoring.Pod {
	p := restoring.Pod{Name: desired.PodName(vs.Network.Name, ordinal), Ordinal: ordinal}
	v := vs.Pod(ordinal)
	if v == nil {
		return p
	}

	p.Exists = true
	p.Outdated = !view.GenerationObserved(vs.StatefulSet) || template.Outdated(v)
	p.Fills, p.Filling = desired.Restores(&v.Pod.Spec), view.RestoreStatus(v).State.Running != nil
	p.Failure = view.RestoreFailure(v, now)
	if !v.HasChain() && !v.InState(api.StateAwaitingGenesis) {
		return p
	}

	p.Answers, p.KnownKeys = true, v.StoppedAsDouble()
	p.First, p.Height = v.Node.FirstHeight, v.Node.Height

	knowsStake := vs.Chain != nil && vs.Chain.Host != "" && vs.Chain.Status.Height >= p.Height
	if address, answered := vs.AnsweredAddress(ordinal); answered && knowsStake {
		validator := vs.Get(address)
		_, lostVolume := vs.LostAddress(ordinal)
		p.Staked = validator.Stake > 0 || validator.Bonded > 0
		p.Successor = lostVolume && !p.Staked
	}
	if claim, backup := vs.Claim(ordinal), vs.Network.Status.Backup; claim != nil && backup != nil {
		p.Older = claim.CreationTimestamp.Before(backup.Time) // false without a time
	}
	return p
}

// restoringAccess is what a hold depends on, apart from the Secrets.
func restoringAccess(o *view.Observation, in *restoring.Input) restoring.Access {
	n := o.Network
	access := restoring.Access{
		Hold:      kube.ReadRecord[*restoring.Hold](o.Validators().HistoryHolder(), desired.HoldAnnotation),
		BegunOpen: in.InTemplate && in.Restoring && n.Status.Restore == nil && n.Status.GenesisHash != "",
		Declared:  len(n.Spec.API.Clients)+len(n.Spec.Desks) > 0,
		Records:   o.Recovery.Keep,
		Opened:    n.Annotations[v1alpha1.OpenAnnotation],
	}
	if o.InvitedRecords.Includes(access.Records) {
		access.Records = o.InvitedRecords
	}
	if o.Chain != nil {
		access.Height = o.Chain.Status.Height
	}
	return access
}

func (r *Reader) existingSecrets(ctx context.Context, names []string) (existing []string, err error) {
	for _, name := range names {
		secret := &corev1.Secret{}
		found, err := r.Objects.Get(ctx, name, secret)
		if err != nil {
			return nil, err
		}
		if found && secret.DeletionTimestamp.IsZero() {
			existing = append(existing, name)
		}
	}
	return existing, nil
}

// generatedTokens is [restoring.Access].Tokens.
func (r *Reader) generatedTokens(ctx context.Context, n *v1alpha1.PoSNetwork, private bool) (digests []string, err error) {
	if !desired.GeneratesToken(n, private) {
		return nil, nil
	}
	secret := &corev1.Secret{}
	if _, err := r.Objects.Get(ctx, desired.TokenName(n.Name), secret); err != nil {
		return nil, err
	}

	tokens, _ := tokenfile.Parse(secret.Data[desired.TokenKey]) // nodes skip the invalid lines too
	used := tokenfile.First(secret.Data[desired.TokenKey])
	for _, t := range tokens {
		digest := chain.Sum([]byte(t.Secret)).Short()
		if t.Secret == used {
			digests = slices.Insert(digests, 0, digest)
		} else {
			digests = append(digests, digest)
		}
	}
	return digests, nil
}
