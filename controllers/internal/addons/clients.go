package addons

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/clients"
)

// SyncClients runs after any failure of an earlier step, so that no other problem delays a revocation. It reports its
// own problems in ClientsReady.
func (s *Syncer) SyncClients(ctx context.Context, in *Input, plan Plan) clients.Result {
	n := in.Network
	if !clients.InUse(n, in.LiveConfig) {
		return clients.Result{}
	}

	result := clients.Sync(ctx, s.Objects.Urgent(), s.clientsInput(in, plan))
	for _, e := range result.Events {
		// Without the related object, the events of two clients would be merged into one.
		secret := &corev1.Secret{Namespace: n.Namespace, Name: clients.SecretName(n.Name, e.Client)}
		level := corev1.EventTypeNormal
		if e.Reason == clients.EventNotRestored {
			level = corev1.EventTypeWarning
		}
		s.Objects.Eventf(secret, level, e.Reason, "SyncClients", "%s", e.Message)
	}
	return result
}

func (s *Syncer) clientsInput(in *Input, plan Plan) clients.Input {
	input := clients.Input{Network: in.Network, Held: in.Restore.ClientsWait(), Restoring: in.isRestoring(), Now: s.Now()}
	for _, v := range in.Pods {
		pod := clients.Pod{Pod: v.Pod, Ready: v.Ready()}
		if v.Node != nil {
			pod.Answers, pod.ClientsHash = true, v.Node.ClientsHash
		}
		input.Pods = append(input.Pods, pod)
	}
	if decided := plan.Nodes.Network != nil; !decided {
		return input
	}

	input.Open = desired.DeclaredTokenSecret(plan.Nodes) == "" && !in.BecomesPrivate()
	input.Stopped = plan.Stopped && len(in.Pods) == 0
	endpoint, known := in.APIEndpoint()
	if genesis := in.KnownGenesisHash(); known && genesis != "" {
		input.Connection = &clients.Connection{Endpoint: endpoint, GenesisHash: genesis}
	}
	return input
}
