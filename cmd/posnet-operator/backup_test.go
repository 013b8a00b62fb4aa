package main

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/posnet/posnet/api/v1alpha1"
	_ "github.com/posnet/posnet/hack/testing/cleanenv"
)

func TestABackupHasWhatCannotBeMadeAgain(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	scheme := runtime.NewScheme()
	must(clientgoscheme.AddToScheme(scheme))
	must(v1alpha1.AddToScheme(scheme))
	web := client.ObjectKey{Namespace: "shop", Name: "web"}
	meta := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{
			Namespace: web.Namespace, Name: name, UID: "1", Labels: map[string]string{"posnet.dev/network": web.Name},
			Annotations: map[string]string{"pv.kubernetes.io/bind-completed": "yes", "posnet.dev/address": "pos1"},
		}
	}
	usersClaim := func(name string) *corev1.PersistentVolumeClaim {
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: meta(name)}
		claim.Labels = nil
		return claim
	}
	treasury := &corev1.Secret{ObjectMeta: meta("web-treasury"), Data: map[string][]byte{"account.pem": []byte("key")}}
	lists := 0
	api := fake.NewClientBuilder().WithScheme(scheme).WithInterceptorFuncs(interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
			if _, ok := ctx.Deadline(); !ok {
				t.Error("a request without a deadline could block all later backups")
			}
			err := c.List(ctx, l, opts...)
			lists++
			l.SetResourceVersion(strconv.Itoa(lists)) // as in a cluster where others write
			return err
		},
	}).WithObjects(
		&corev1.ConfigMap{ObjectMeta: meta("web-genesis")}, &corev1.Secret{ObjectMeta: meta("web-faucet")}, &corev1.Secret{ObjectMeta: meta("web-ceremony")},
		&corev1.PersistentVolumeClaim{ObjectMeta: meta("data-web-0"), Spec: corev1.PersistentVolumeClaimSpec{VolumeName: "pv-1"}},
		usersClaim("data-web-1"), usersClaim("data-website-0"),
		&v1alpha1.PoSNetwork{ObjectMeta: meta("web"), Spec: v1alpha1.PoSNetworkSpec{Faucet: v1alpha1.FaucetSpec{Enabled: true}}},
	).Build()
	if _, err := backup(t.Context(), api, web, "safe"); err == nil || !strings.Contains(err.Error(), "web-treasury") {
		t.Errorf("without the treasury's key: %v", err)
	}
	must(api.Create(t.Context(), treasury))
	first, err := backup(t.Context(), api, web, "safe")
	must(err)
	again, err := backup(t.Context(), api, web, "safe")
	must(err)
	if again != first {
		t.Errorf("nothing has changed, and there is a second backup: %s and %s", first, again)
	}
	secret := &corev1.Secret{}
	must(api.Get(t.Context(), client.ObjectKey{Namespace: "safe", Name: first}, secret))
	var list unstructured.UnstructuredList
	must(json.Unmarshal(secret.Data["backup.json"], &list))
	var names []string
	for _, o := range list.Items {
		names = append(names, o.GetKind()+" "+o.GetName())
		if _, bound := o.GetAnnotations()["pv.kubernetes.io/bind-completed"]; bound || o.GetUID() != "" || o.GetAnnotations()["posnet.dev/address"] == "" {
			t.Errorf("%s has the metadata %v", o.GetName(), o.Object["metadata"])
		}
	}
	want := []string{
		"PersistentVolumeClaim data-web-0", "PersistentVolumeClaim data-web-1",
		"ConfigMap web-genesis", "Secret web-treasury", "Secret web-faucet", "PoSNetwork web",
	}
	if !slices.Equal(names, want) {
		t.Errorf("the backup has %v, want %v", names, want)
	}
	treasury.Data["account.pem"] = []byte("another key")
	must(api.Update(t.Context(), treasury))
	if second, err := backup(t.Context(), api, web, "safe"); err != nil || second == first {
		t.Errorf("another key is saved over the first one, in %s: %v", second, err)
	}
}

func TestABackupHasTheRecoveryRecordsOrFailsOnceTheyAreNeeded(t *testing.T) {
	t.Parallel()
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	meta := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: "shop", Name: name} }
	forbidden := apierrors.NewForbidden(corev1.Resource("configmaps"), "web-recoveries", errors.New("no role"))
	missing := apierrors.NewNotFound(corev1.Resource("configmaps"), "web-recoveries")
	final := &v1alpha1.RecoveryStatus{Fingerprint: "f"}

	for name, c := range map[string]struct {
		status  *v1alpha1.RecoveryStatus
		readErr error
		fails   string
	}{
		"they are saved":                    {status: final},
		"an older role needs no change":     {readErr: forbidden},
		"until the chain is recovered":      {status: final, readErr: forbidden, fails: "the job's Role"},
		"no pod has adopted the record yet": {status: &v1alpha1.RecoveryStatus{Pending: true}, readErr: missing},
		"they are lost":                     {status: final, readErr: missing, fails: "not found"},
	} {
		api := fake.NewClientBuilder().WithScheme(scheme).WithInterceptorFuncs(interceptor.Funcs{
			Get: func(ctx context.Context, api client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
				if key.Name == "web-recoveries" && c.readErr != nil {
					return c.readErr
				}
				return api.Get(ctx, key, o)
			},
		}).WithObjects(
			&corev1.ConfigMap{ObjectMeta: meta("web-genesis")}, &corev1.Secret{ObjectMeta: meta("web-treasury")},
			&corev1.ConfigMap{ObjectMeta: meta("web-recoveries")},
			&v1alpha1.PoSNetwork{ObjectMeta: meta("web"), Status: v1alpha1.PoSNetworkStatus{Recovery: c.status}},
		).Build()

		saved, err := backup(t.Context(), api, client.ObjectKey{Namespace: "shop", Name: "web"}, "safe")
		if c.fails != "" {
			if err == nil || !strings.Contains(err.Error(), c.fails) {
				t.Errorf("%s: got %v, want an error with %q", name, err, c.fails)
			}
			continue
		}
		secret := &corev1.Secret{}
		err = errors.Join(err, api.Get(t.Context(), client.ObjectKey{Namespace: "safe", Name: saved}, secret))
		text := string(secret.Data["backup.json"])
		if err != nil || strings.Contains(text, "web-recoveries") != (c.readErr == nil) {
			t.Errorf("%s: the backup is %s (%v)", name, text, err)
		}
	}
}
