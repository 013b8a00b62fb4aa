package durable_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestWhatASecretStoreManagesIsReadAndNeverClaimed(t *testing.T) {
	t.Parallel()
	for name, managed := range map[string]metav1.ObjectMeta{
		"as its controller": {OwnerReferences: []metav1.OwnerReference{
			{APIVersion: "bitnami.com/v1alpha1", Kind: "SealedSecret", Name: "store", UID: "store", Controller: new(true)},
		}},
		"without owning it": {Annotations: map[string]string{"reconcile.external-secrets.io/data-hash": "0a"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, r := fakecluster.ReadyNetwork(t, `{validators: {replicas: 1}, faucet: {enabled: true}}`)
			objects := map[string]client.Object{
				desired.TreasuryName(fakecluster.Name): &corev1.Secret{},
				desired.FaucetName(fakecluster.Name):   &corev1.Secret{},
				desired.CeremonyName(fakecluster.Name): &corev1.Secret{},
				desired.GenesisName(fakecluster.Name):  &corev1.ConfigMap{},
			}
			for name, o := range objects {
				w.Get(name, o)
				o.SetLabels(nil)
				o.SetAnnotations(managed.Annotations)
				o.SetOwnerReferences(managed.OwnerReferences)
				w.Must(w.API.Update(t.Context(), o))
			}

			w.Edit(func(n *v1alpha1.PoSNetwork) {
				n.Spec.Validators.Replicas = new(int32(2))
				n.Spec.Storage.Retention = v1alpha1.DeleteData
				n.Spec.Metadata = &v1alpha1.MetadataSpec{Labels: map[string]string{"team": "a"}}
			})
			w.UntilStaked(r, "1000 1000")
			w.WantNoProblem()

			for name, o := range objects {
				version := o.GetResourceVersion()
				if w.Get(name, o); o.GetResourceVersion() != version {
					t.Errorf("%s was written: %v, %v, %v", name, o.GetOwnerReferences(), o.GetLabels(), o.GetAnnotations())
				}
			}
		})
	}
}

func TestASecretThatAStoreTakesOverIsReleased(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t, `{validators: {replicas: 1}, storage: {retention: Delete}}`)
	treasury := &corev1.Secret{}
	w.Get(desired.TreasuryName(fakecluster.Name), treasury)
	treasury.Annotations["sealedsecrets.bitnami.com/managed"] = "true"
	w.Must(w.API.Update(t.Context(), treasury))

	w.Must(w.Reconcile(r))
	if w.Get(treasury.Name, treasury); len(treasury.OwnerReferences) > 0 {
		t.Errorf("its owners are %v", treasury.OwnerReferences)
	}
}

func TestOnlySecretsThatTheOperatorMadeAreDeletedWithTheNetwork(t *testing.T) {
	t.Parallel()
	w, r := fakecluster.ReadyNetwork(t,
		`{validators: {replicas: 1}, faucet: {enabled: true}, api: {requireToken: true}, storage: {retention: Delete}}`)
	for _, nameOf := range []func(string) string{desired.TreasuryName, desired.FaucetName, desired.CeremonyName, desired.TokenName} {
		secret := &corev1.Secret{}
		if w.Get(nameOf(fakecluster.Name), secret); len(secret.OwnerReferences) != 1 {
			t.Errorf("the generated %s has the owners %v", secret.Name, secret.OwnerReferences)
		}

		secret.Labels = nil // as one of the user that release 0.6.0 has adopted
		w.Must(w.API.Update(t.Context(), secret))
		w.Rounds(r, 2)
		if w.Get(secret.Name, secret); len(secret.OwnerReferences) > 0 {
			t.Errorf("the user's %s has the owners %v", secret.Name, secret.OwnerReferences)
		}
	}
	w.WantNoProblem()
}
