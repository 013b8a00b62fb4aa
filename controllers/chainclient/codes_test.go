package chainclient_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/httpapi/api"
)

// answering returns the address of a server that has one answer for all requests.
func answering(t *testing.T, answer any) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(answer); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

func TestReleasedWordsAndCodesWithOtherWordsGiveTheSameFacts(t *testing.T) {
	t.Parallel()
	c := chainclient.New(time.Minute)
	t.Cleanup(c.CloseIdle)

	for _, v := range []api.Validator{
		{Note: "the validator set has its 3 members, and the lightest has 1000 POS: bond more than that to it"},
		{Note: "no room", NoteCode: api.NoteSetFull},
	} {
		got, err := c.Validators(t.Context(), answering(t, api.Validators{Validators: []api.Validator{v}}), "")
		require.NoError(t, err)
		if code := got.Validators[0].NoteCode; code != api.NoteSetFull {
			t.Errorf("%q has the code %q", v.Note, code)
		}
	}

	for _, n := range []api.Node{
		{Message: "looking for peers that offer a snapshot, trusting block 7; no peer is connected"},
		{Message: "alone", Download: &api.Download{Seeking: true, Problem: "no peer is connected"}},
	} {
		n.Reason = api.ReasonJoiningBySnapshot
		got, err := c.Node(t.Context(), answering(t, n))
		require.NoError(t, err)
		if d := got.Download; d == nil || !d.Seeking || d.Problem != "no peer is connected" {
			t.Errorf("%q has the download %+v", n.Message, d)
		}
	}

	for _, s := range []delivery.Status{
		{Problem: "post entry 4-0-0-c1571854 to erp.example: the response is 401 Unauthorized"},
		{Problem: "not let in", ProblemCode: delivery.ProblemUnauthorized},
	} {
		got, err := c.Delivery(t.Context(), answering(t, s))
		require.NoError(t, err)
		if got.ProblemCode != delivery.ProblemUnauthorized {
			t.Errorf("%q has the code %q", s.Problem, got.ProblemCode)
		}
	}
}
