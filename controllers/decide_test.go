package controllers

import (
	"reflect"
	"testing"
)

func TestDecideDependsOnlyOnItsArguments(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, `{}`)
	r := w.operator()
	w.untilReady(r)
	o, err := r.Observe(t.Context(), w.network())
	w.must(err)
	untouched, err := r.Observe(t.Context(), w.network())
	w.must(err)
	untouched.TreasuryKey = o.TreasuryKey // two copies of a key are not deeply equal

	first, _, err := r.Decide(o)
	w.must(err)
	second, _, err := r.Decide(o)
	w.must(err)

	if !reflect.DeepEqual(first, second) {
		t.Errorf("decided %+v, and then %+v", first, second)
	}
	if !reflect.DeepEqual(o, untouched) { //nolint:govet // without TLS, its only field for an error is nil
		t.Error("decide has changed the observation")
	}
}
