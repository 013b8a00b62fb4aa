package controllers

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/chainclient"
)

// Peers lists the validators of other owners.
func (w *fakeCluster) Peers(_ context.Context, host, _ string) (peers chainclient.Peers, err error) {
	_, ordinal, err := w.host(host)
	if err != nil {
		return nil, err
	}
	for _, o := range w.others {
		if o.away {
			continue
		}
		peer := chainclient.Peer{
			ID: o.owner, Validator: o.account.Public(), Owner: o.owner, Relayed: slices.Contains(o.misses, ordinal),
		}
		if !o.dialsOut {
			peer.Announced = o.owner + ".example:8010"
		}
		peers = append(peers, peer)
	}
	return peers, nil
}

// addMachines creates the Nodes machine-0, machine-1 and so on, in these zones.
func (w *fakeCluster) addMachines(zones ...string) {
	w.t.Helper()
	for i, zone := range zones {
		w.must(w.api.Create(w.t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{
			Name: "machine-" + string(rune('0'+i)), Labels: map[string]string{corev1.LabelTopologyZone: zone},
		}}))
	}
}
