package diagnose

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// NextStart reports what would stop a pod at its next start. It runs after the steps, so it does not report
// the objects that they have restored.
func (s *Diagnoser) NextStart(ctx context.Context, in *Input, genesis policy.GenesisDecision) (found problem.List, err error) {
	if in.StatefulSet == nil {
		return nil, nil
	}
	if in.Network.Spec.Paused {
		found, err = s.diagnoseSkippedSteps(ctx, in.Network, genesis)
		if err != nil {
			return found, err
		}
	}

	findings, err := preflight.Check(in.preflightInput(), func(ref preflight.Reference) (preflight.Object, error) {
		if ref.Kind == preflight.Claim { // only a restore mounts one, and its status names the pod that waits
			return preflight.Object{Exists: true}, nil
		}
		return s.Objects.Resolve(ctx, ref)
	})
	installing := len(in.Pods.WithGenesis()) == 0 && s.Now().Sub(in.Network.CreationTimestamp.Time) < view.InstallTimeout
	for _, finding := range findings {
		found = append(found, policy.Problem{
			Reason: v1alpha1.ReasonStartAtRisk, Message: finding.Message, Transient: installing, MayPass: finding.MayPass,
		})
	}
	return found, err
}

// diagnoseSkippedSteps checks the genesis and the ceremony secret during a pause, when their steps do not run.
func (s *Diagnoser) diagnoseSkippedSteps(
	ctx context.Context, n *v1alpha1.PoSNetwork, genesis policy.GenesisDecision,
) (found problem.List, err error) {
	if genesis.Reason == v1alpha1.ReasonGenesisConflict {
		found.Add(genesis.Reason, "%s", genesis.Message)
	}

	secret := &corev1.Secret{}
	exists, err := s.Objects.Get(ctx, desired.CeremonyName(n.Name), secret)
	if _, valid := view.DecodeCeremonySecret(secret); exists && !valid {
		found = append(found, view.InvalidCeremonySecret(secret.Name))
	}
	return found, err
}

func (in *Input) preflightInput() preflight.Input {
	input := preflight.Input{Network: in.Network.Name, Template: &in.StatefulSet.Spec.Template.Spec}
	for _, v := range in.Pods {
		input.Pods = append(input.Pods, &v.Pod.Spec)
	}

	for ordinal := range in.CurrentReplicas() {
		address, _ := in.AddressOnVolume(ordinal)
		installed := preflight.Validator{Account: chain.PublicKey(address)}
		if _, answers := in.AnsweredAddress(ordinal); answers {
			node := in.Pod(ordinal).Node
			installed.Consensus, installed.VRF, installed.Peer = node.ConsensusKey, node.VrfKey, node.PeerKey
		}
		input.Validators = append(input.Validators, installed)
	}
	return input
}
