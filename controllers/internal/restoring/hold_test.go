package restoring_test

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/restoring"
)

func TestAStoredHoldKeepsItsFormat(t *testing.T) {
	t.Parallel()
	const stored = `{"height":22,"continued":true,"fit":true,"manual":true,"inSpec":true,"secrets":["web-restore"],"token":"0a1b2c3d"}`
	want := Hold{Height: 22, Continued: true, Fit: true, Manual: true, InSpec: true, Secrets: []string{"web-restore"}, Token: "0a1b2c3d"}

	var got Hold
	if err := json.Unmarshal([]byte(stored), &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v and %v, want %+v", got, err, want)
	}
}

func TestOnlyARestoreThatBeginsNowHoldsAnything(t *testing.T) {
	t.Parallel()
	empty, full := []Pod{{Answers: true}}, []Pod{{Answers: true, Height: 7}}
	awaiting, ended := &Record{Height: 7}, &Record{Height: 7, Ended: true}
	manual := &Hold{Height: 7, Manual: true, InSpec: true}

	for name, c := range map[string]struct {
		in     Input
		access Access
		held   bool
	}{
		"a restore begins":                    {in: Input{New: true}, held: true},
		"a second one begins":                 {in: Input{Pods: empty}, access: Access{Hold: &Hold{Continued: true, Fit: true}}, held: true},
		"a committed spec.restore never acts": {in: Input{Quorum: true, Pods: full}},
		"0.5.0 is filling the volumes":        {in: Input{InTemplate: true, Pods: empty}, access: Access{BegunOpen: true}},
		"0.5.0 has filled them":               {in: Input{Record: awaiting, Pods: full}},
		"0.5.0 has restored it long ago":      {in: Input{Record: ended, Quorum: true, Pods: full}},
		"the owner joins the others again":    {in: Input{Record: awaiting, Quorum: true, Pods: full}, access: Access{Hold: manual}},
		"the block of the recovery is not final": {
			in: Input{Record: awaiting, Quorum: true, Recovering: true, Pods: full}, access: Access{Hold: manual}, held: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.in.Spec, c.in.Genesis, c.in.Stored = &v1alpha1.RestoreSpec{GenesisHash: "g"}, "g", true
			c.access.Declared = true

			s := restoring.Decide(c.in).WithHold(c.in, c.access)
			if s.HoldsDeliveries() != c.held || (s.ClientsWait() != "") != c.held {
				t.Errorf("the status is %+v, want a hold: %t", s.Status, c.held)
			}
		})
	}
}

func TestARefusedRehearsalReleasesNothing(t *testing.T) {
	t.Parallel()
	in := Input{Spec: &v1alpha1.RestoreSpec{Rehearsal: true}, Record: &Record{Height: 7}, Stored: true, Quorum: true}
	s := restoring.Decide(in).WithHold(in, Access{Hold: &Hold{Height: 7}})
	if !s.HoldsDeliveries() || s.Status.Rehearsal || s.Problems[0].Reason != v1alpha1.ReasonRestoreRefused {
		t.Errorf("got %+v with the status %+v", s, s.Status)
	}
}
