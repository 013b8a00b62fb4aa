package staking_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/staking"
)

func TestTheNoteOfAJailHasItsCauseItsCostAndItsEnd(t *testing.T) {
	t.Parallel()
	m := staking.StateView{State: httpapitest.New(t).Store().StateReader(), Height: 20, Pace: 1000, Params: chain.DefaultParams()}
	m.Params.SetDelay, m.Params.EvidenceMaxAge = 2, 100
	v := api.Validator{JailedAt: 10, Bonded: 23_750_000, NoteCode: api.NoteExcluded}

	note, err := m.JailNote(&v)
	require.NoError(t, err)
	for _, want := range []string{"two conflicting messages", "block 10 burnt 5.0 %", "(1.25 POS,", "until about ", "until block 112"} {
		if !strings.Contains(note, want) {
			t.Errorf("%q lacks %q", note, want)
		}
	}

	v.NoteCode = api.NoteMayEnter
	if note, _ := m.JailNote(&v); note != "" {
		t.Errorf("after the jail it says %q", note)
	}
}
