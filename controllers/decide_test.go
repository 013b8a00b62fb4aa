package controllers_test

import (
	"reflect"
	"testing"

	"github.com/posnet/posnet/controllers/internal/fakecluster"
)

func TestDecideDependsOnlyOnItsArguments(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	r := w.Operator()
	w.UntilReady(r)
	o, err := r.Observe(t.Context(), w.Network())
	w.Must(err)
	untouched, err := r.Observe(t.Context(), w.Network())
	w.Must(err)
	untouched.TreasuryKey = o.TreasuryKey // two copies of a key are not deeply equal

	first, _, err := r.Decide(o)
	w.Must(err)
	second, _, err := r.Decide(o)
	w.Must(err)

	if !reflect.DeepEqual(first, second) {
		t.Errorf("decided %+v, and then %+v", first, second)
	}
	if !reflect.DeepEqual(o, untouched) { //nolint:govet // without TLS, its only field for an error is nil
		t.Error("decide has changed the observation")
	}
}
