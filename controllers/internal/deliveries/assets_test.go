package deliveries_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/pkg/program/termination"
)

func setAssets(w *fakecluster.BooksCluster, assets ...string) {
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Webhooks[0].Assets = assets })
}

func TestANewWebhookWaitsForItsAssetsAndMissesNoBlock(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewBooksCluster(t, fakecluster.OneValidator)
	w.Wait(controllers.HeightInterval)
	from := fmt.Sprint("--from=", w.Network().Status.Height+1)

	w.DeclareWebhook()
	setAssets(w)
	for range 2 {
		w.Settle()
		w.WantBooks(v1alpha1.ReasonFailing, "its field assets is missing")
		if w.Get(fakecluster.WebhookName, &appsv1.Deployment{}) {
			t.Fatal("the webhook runs")
		}
		w.RestartOperator()
		w.Wait(time.Hour)
	}

	setAssets(w, "EURB.812.3")
	w.Settle()
	w.WantArg(fakecluster.WebhookName, from)
	w.WantBooks(v1alpha1.ReasonCurrent, "")

	setAssets(w)
	w.Settle()
	w.WantArg(fakecluster.WebhookName, "--asset=EURB.812.3")
	w.Wait(time.Hour)
	w.WantBooks(v1alpha1.ReasonFailing, "its field assets is missing")
}

func TestAWebhookThatHasRunWithoutAssetsKeepsPOS(t *testing.T) {
	t.Parallel()
	loseClaim := func(w *fakecluster.StoredCluster) {
		w.DeleteObject(fakecluster.WebhookName, &corev1.PersistentVolumeClaim{})
	}
	loseDeployment := func(w *fakecluster.StoredCluster) { w.DeleteObject(fakecluster.WebhookName, &appsv1.Deployment{}) }

	for name, lose := range map[string]func(*fakecluster.StoredCluster){
		"its claim":      loseClaim,
		"its Deployment": loseDeployment,
		"both":           func(w *fakecluster.StoredCluster) { loseClaim(w); loseDeployment(w) },
		"its cursor file": func(w *fakecluster.StoredCluster) {
			w.Fail(fakecluster.WebhookName, termination.With(errors.New("no assets"), termination.Reason{Code: termination.NeedsAssets}))
			w.Wait(0)
			w.Wait(5 * time.Minute)
		},
	} {
		t.Run("it loses "+name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.LoadCluster(t, "../../testdata/0.10.0/cluster.jsonl")
			w.TakeOver()

			lose(w)
			w.Settle()
			w.Settle()
			w.WantArg(fakecluster.WebhookName, "--asset=POS")
			w.WantBooks(v1alpha1.ReasonCurrent, "")
		})
	}
}
