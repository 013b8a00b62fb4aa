package controllers

import (
	"errors"
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/pkg/program/termination"
)

func (w *booksCluster) setAssets(assets ...string) {
	w.edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks[0].Assets = assets })
}

func TestANewWebhookWaitsForItsAssetsAndMissesNoBlock(t *testing.T) {
	t.Parallel()
	w := newBooksCluster(t, oneValidator)
	w.wait(HeightInterval)
	from := fmt.Sprint("--from=", w.network().Status.Height+1)

	w.declareWebhook()
	w.setAssets()
	for range 2 {
		w.settle()
		w.wantBooks(v1alpha1.ReasonFailing, "its field assets is missing")
		if w.get(webhookName, &appsv1.Deployment{}) {
			t.Fatal("the webhook runs")
		}
		w.restartOperator()
		w.wait(time.Hour)
	}

	w.setAssets("EURB.812.3")
	w.settle()
	w.wantArg(webhookName, from)
	w.wantBooks(v1alpha1.ReasonCurrent, "")

	w.setAssets()
	w.settle()
	w.wantArg(webhookName, "--asset=EURB.812.3")
	w.wait(time.Hour)
	w.wantBooks(v1alpha1.ReasonFailing, "its field assets is missing")
}

func TestAWebhookThatHasRunWithoutAssetsKeepsPOS(t *testing.T) {
	t.Parallel()
	loseClaim := func(w *storedCluster) { w.deleteObject(webhookName, &corev1.PersistentVolumeClaim{}) }
	loseDeployment := func(w *storedCluster) { w.deleteObject(webhookName, &appsv1.Deployment{}) }

	for name, lose := range map[string]func(*storedCluster){
		"its claim":      loseClaim,
		"its Deployment": loseDeployment,
		"both":           func(w *storedCluster) { loseClaim(w); loseDeployment(w) },
		"its cursor file": func(w *storedCluster) {
			w.fail(webhookName, termination.With(errors.New("no assets"), termination.Reason{Code: termination.NeedsAssets}))
			w.wait(0)
			w.wait(5 * time.Minute)
		},
	} {
		t.Run("it loses "+name, func(t *testing.T) {
			t.Parallel()
			w := loadCluster(t, "testdata/0.10.0/cluster.jsonl")
			w.takeOver()

			lose(w)
			w.settle()
			w.settle()
			w.wantArg(webhookName, "--asset=POS")
			w.wantBooks(v1alpha1.ReasonCurrent, "")
		})
	}
}
