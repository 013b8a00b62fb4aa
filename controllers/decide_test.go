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
	o, err := r.subjects(w.network()).observer.Observe(t.Context())
	w.must(err)
	untouched, err := r.subjects(w.network()).observer.Observe(t.Context())
	w.must(err)
	untouched.TreasuryKey = o.TreasuryKey // two copies of a key are not deeply equal

	first, _, err := decide(o, carryOver{}, r.Config, w.clock)
	w.must(err)
	second, _, err := decide(o, carryOver{}, r.Config, w.clock)
	w.must(err)

	if !reflect.DeepEqual(first, second) {
		t.Errorf("decided %+v, and then %+v", first, second)
	}
	if !reflect.DeepEqual(o, untouched) { //nolint:govet // without TLS, its only field for an error is nil
		t.Error("decide has changed the observation")
	}
}
