package deliveries

import (
	"context"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/internal/service/delivery"
)

// createdAt is a cluster that has every object, since that time.
type createdAt time.Time

func (c createdAt) Get(_ context.Context, _ string, into client.Object) (bool, error) {
	into.SetCreationTimestamp(metav1.NewTime(time.Time(c)))
	return true, nil
}

func (createdAt) Delete(context.Context, client.Object) error { return nil }
func (createdAt) Create(context.Context, client.Object) error { return nil }

func TestTheAdviceSaysIfTheSigningSecretIsNewerThanTheRestore(t *testing.T) {
	t.Parallel()
	created := time.Unix(1_700_000_000, 0)
	for restoredAt, want := range map[time.Time]bool{{}: false, created.Add(time.Second): false, created: true} {
		in := &Input{Network: network(t, `webhooks: [{name: erp, signingSecret: signing}]`), RestoredAt: restoredAt}
		d := declared(in)[0]
		d.report = &delivery.Status{Problem: "not let in", ProblemCode: delivery.ProblemUnauthorized}

		checkSecretAge(t.Context(), in, createdAt(created), d)
		got := reportedProblem(in, d)
		if !strings.Contains(got, "Secret signing") || strings.Contains(got, "newer than the restore") != want {
			t.Errorf("after a restore at %v, the message is %q", restoredAt, got)
		}
	}
}
