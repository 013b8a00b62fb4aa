package fakecluster

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/chainclient"
)

// Peers lists the validators of other owners.
func (w *Cluster) Peers(_ context.Context, host, _ string) (peers chainclient.Peers, err error) {
	_, ordinal, err := w.Host(host)
	if err != nil {
		return nil, err
	}
	for _, o := range w.Others {
		if o.Away {
			continue
		}
		peer := chainclient.Peer{
			ID: o.Owner, Validator: o.AccountKey.Public(), Owner: o.Owner, Relayed: slices.Contains(o.Misses, ordinal),
		}
		if !o.DialsOut {
			peer.Announced = o.Owner + ".example:8010"
		}
		peers = append(peers, peer)
	}
	return peers, nil
}

// AddMachines creates the Nodes machine-0, machine-1 and so on, in these zones.
func (w *Cluster) AddMachines(zones ...string) {
	w.T.Helper()
	for i, zone := range zones {
		w.Must(w.API.Create(w.T.Context(), &corev1.Node{
			Name: "machine-" + string(rune('0'+i)), Labels: map[string]string{corev1.LabelTopologyZone: zone},
		}))
	}
}
