package fakecluster

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
)

func SurveyFinds(genesis chain.Hash) *corev1.ContainerState {
	return SurveyEnd(0, fmt.Sprintf(`{"chains":[{"genesisHash":"%s","branches":[{"height":42}]}]}`, genesis))
}

// NewSurveyedCluster has a network that is about to begin a chain, with a backup on the claim "books".
func NewSurveyedCluster(t *testing.T, otherChains string, survey *corev1.ContainerState) *Recoverable {
	t.Helper()
	w := &Recoverable{Cluster: New(t, OneValidator)}
	w.RestartOperator()
	w.DeclareSurveyedBackup(otherChains, survey)
	return w
}

func (w *Cluster) DeclareSurveyedBackup(otherChains string, survey *corev1.ContainerState) {
	w.Survey = survey
	claim := &corev1.PersistentVolumeClaim{Namespace: Namespace, Name: "books"}
	w.Must(client.IgnoreAlreadyExists(w.API.Create(w.T.Context(), claim)))
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Backup = &v1alpha1.BackupSpec{ClaimName: "books", OtherChains: otherChains}
	})
}
