package bootstrap_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/internal/bootstrap"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/controllers/internal/view"
)

func TestAnEmptyTokenSecretGetsAWarningIfTheAPIIsOpen(t *testing.T) {
	t.Parallel()
	const written = `{"f:spec":{"f:api":{".":{},"f:tokenSecret":{}}}}`
	for name, c := range map[string]struct {
		spec, fields      string
		private, observed bool
		warnings          int
	}{
		"an empty name":           {spec: `{}`, fields: written, warnings: 1},
		"an unchanged spec":       {spec: `{}`, fields: written, observed: true},
		"a private network":       {spec: `{}`, fields: written, private: true},
		"requireToken":            {spec: `{api: {requireToken: true}}`, fields: written},
		"a name":                  {spec: `{api: {tokenSecret: tokens}}`, fields: written},
		"a spec without the name": {spec: `{}`, fields: `{"f:spec":{"f:api":{"f:streams":{}}}}`},
	} {
		w := fakecluster.New(t, c.spec)
		r, n := w.Operator(), w.Network()
		n.ManagedFields = []metav1.ManagedFieldsEntry{{}, {FieldsV1: metav1.NewFieldsV1(c.fields)}}
		if c.observed {
			n.Status.ObservedGeneration = n.Generation
		}

		o := &view.Observation{Network: n, Private: c.private}
		syncer := &bootstrap.Syncer{Objects: fakecluster.ObjectsOf(r, n)}
		w.Must(syncer.EnsureTokenSecret(t.Context(), &bootstrap.Input{Cluster: o.Cluster(), Private: o.Private}))
		if got := fakecluster.EventsWith(r, "Warning EmptyTokenSecret"); len(got) != c.warnings {
			t.Errorf("%s gives %q, want %d warnings", name, got, c.warnings)
		}
	}
}
