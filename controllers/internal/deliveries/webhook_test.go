package deliveries_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/internal/service/delivery"
)

func TestAWebhookThatIsRenamedWithABacklogGetsAWarning(t *testing.T) {
	t.Parallel()
	for name, x := range map[string]struct {
		delivers, continues, warns bool
	}{
		"a payment that has only just failed": {warns: true},
		"a payment that was delivered since":  {delivers: true},
		"a new name that begins early enough": {continues: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := fakecluster.NewCurrentBooks(t)
			w.PaidAt = w.Height() + 1
			w.Reports[fakecluster.WebhookName] = func(s *delivery.Status) { s.Height = w.PaidAt - 1 }
			w.Wait(15 * time.Second)
			w.WantBooks(v1alpha1.ReasonCurrent, "")

			if x.delivers {
				delete(w.Reports, fakecluster.WebhookName)
			}
			w.Edit(func(n *v1alpha1.PoSNetwork) {
				n.Spec.Webhooks[0].Name = "sap"
				if x.continues {
					n.Spec.Webhooks[0].From = int64(w.PaidAt)
				}
			})
			w.Wait(time.Second)
			w.Wait(time.Second)

			if !x.warns {
				if found := fakecluster.TakeEvents(w.R, "Warning WebhookRemoved"); len(found) > 0 {
					t.Errorf("the events are %q", found)
				}
				return
			}
			fakecluster.WantOneEvent(t, w.R, "Warning WebhookRemoved", "webhook erp", fmt.Sprintf("from: %d", w.PaidAt))
			claim := &corev1.PersistentVolumeClaim{}
			w.Get(fakecluster.WebhookName, claim)
			if got := claim.Annotations["posnet.dev/removed-behind-from"]; got != fmt.Sprint(w.PaidAt) {
				t.Errorf("the claim names the block %q, want %d", got, w.PaidAt)
			}
		})
	}
}

func TestAReceiverThatRefusesTheSenderLeadsToTheSigningSecret(t *testing.T) {
	t.Parallel()
	w := fakecluster.NewCurrentBooks(t)
	for _, response := range []string{"401 Unauthorized", "403 Forbidden"} {
		w.Reports[fakecluster.WebhookName] = func(s *delivery.Status) {
			s.Stuck, s.Entry, s.Problem = true, "4-0-0-c1571854", "post entry 4-0-0-c1571854 to erp.example: it answers "+response
			s.ProblemCode = delivery.ProblemUnauthorized
		}
		w.Wait(15 * time.Second)
		w.WantBooks(v1alpha1.ReasonFailing, response+"; check that the receiver has the signing secret in Secret "+fakecluster.WebhookName)
		if message := w.Condition(v1alpha1.ConditionBooksCurrent).Message; strings.Contains(message, "skip") {
			t.Errorf("the advice is to skip: %s", message)
		}
	}
}

func TestEachSecretThatARestoreGeneratesGetsAWarning(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{validators: {replicas: 1}, api: {requireToken: true, clients: [{name: payroll}]},
		desks: [{name: finance}], webhooks: [{name: erp, assets: [POS], url: "https://erp.example/posnet"}],
		restore: {claimName: books, genesisHash: `+strings.Repeat("ab", 32)+`}}`)
	r := w.Operator()
	w.Rounds(r, 3)

	found := fakecluster.TakeEvents(r, "Warning SecretNotRestored")
	names := []string{"demo-api-token", "client payroll", "demo-desk-finance", fakecluster.WebhookName}
	for _, name := range names {
		if len(found) != len(names) || !strings.Contains(strings.Join(found, "\n"), name) {
			t.Errorf("the events are %q, want one for %s", found, name)
		}
	}
}
