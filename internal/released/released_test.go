package released_test

import (
	"testing"

	"github.com/posnet/posnet/internal/released"
	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/httpapi/api"
)

// The sentences in these tests are those of releases: never reword them.

func TestReleasedNotesGetTheirCodes(t *testing.T) {
	t.Parallel()
	for want, notes := range map[string][]string{
		"":              {""},
		api.NoteLeaves:  {"it leaves the set with block 9"},
		api.NoteJoins:   {"it joins the set with block 9"},
		api.NoteSetFull: {"the validator set has its 3 members, and the lightest has 1000 POS: bond more than that to it"},
		api.NoteMayEnter: {
			"nothing keeps it out: it joins by itself within seconds, once its node runs and has caught up",
			"it left because it had missed 2 of its own turns in a row: it joins again by itself as soon as its node runs " +
				"and has caught up",
			"it contradicted itself, and may join again: its node does that by itself, after 'posnet keys resume' if it " +
				"has stopped for DoubleIdentity",
		},
		api.NoteExcluded: {
			"it contradicted itself and is jailed since height 4: wait until the unbonding time is over, then it can enter again",
			"0 POS are bonded to it, and the validator set takes 1 POS or more: bond 1 POS with 'posnet tx stake'",
			"the pending recovery 7d5e1f20 removes it",
		},
	} {
		for _, note := range notes {
			v := api.Validator{Note: note}
			released.AddCodes(&v)
			if v.NoteCode != want {
				t.Errorf("%q gets the code %q, want %q", note, v.NoteCode, want)
			}
		}
	}
}

func TestAReleasedNoteDoesNotWaitForANodeThatRuns(t *testing.T) {
	t.Parallel()
	const want = "nothing keeps it out: it joins by itself within seconds"
	v := api.Validator{Note: want + ", once its node runs and has caught up"}
	released.AddCodes(&v)
	if v.Note != want {
		t.Errorf("the note is %q, want %q", v.Note, want)
	}
}

func TestReleasedMessagesOfAJoinBecomeADownload(t *testing.T) {
	t.Parallel()
	const (
		seeks      = "looking for peers that offer a snapshot, trusting block 7"
		seeksState = "looking for peers that offer a state, trusting block 7" // up to 0.2.0
		loads      = "downloading the snapshot of height 9: 25% of 3 MiB"
		problem    = "no peer is connected; the chain is private: unless this node is a member, ask an owner"
	)
	for message, want := range map[string]api.Download{
		seeksState:             {Seeking: true, Progress: seeksState},
		seeks + "; " + problem: {Seeking: true, Progress: seeks, Problem: problem},
		loads:                  {Progress: loads},
	} {
		n := api.Node{Reason: api.ReasonJoiningBySnapshot, Message: message}
		released.AddCodes(&n)
		if n.Download == nil || *n.Download != want {
			t.Errorf("%q becomes %+v, want %+v", message, n.Download, want)
		}
	}

	n := api.Node{Reason: api.ReasonListening, Message: "not heard since the start: a; b"}
	released.AddCodes(&n)
	if n.Download != nil {
		t.Errorf("a node that has its chain gets %+v", n.Download)
	}
}

func TestReleasedProblemsGetTheirCodes(t *testing.T) {
	t.Parallel()
	const (
		post      = "post entry 4-0-0-c1571854 to erp.example: "
		untrusted = "tls: failed to verify certificate: x509: certificate signed by unknown authority"
	)
	for _, c := range []struct{ problem, want string }{
		{"", ""},
		{post + "the response is 401 Unauthorized", delivery.ProblemUnauthorized},
		{post + "the response is 403 Forbidden", delivery.ProblemUnauthorized},
		{post + "the response is 422 Unprocessable Entity", delivery.ProblemOther},
		{post + untrusted, delivery.ProblemUnknownAuthority},
		{"connect to the database: failed to connect to `user=books database=books`: " + untrusted, delivery.ProblemNoDatabase},
	} {
		s := delivery.Status{Problem: c.problem}
		released.AddCodes(&s)
		if s.ProblemCode != c.want {
			t.Errorf("%q gets the code %q, want %q", c.problem, s.ProblemCode, c.want)
		}
	}
}

func TestTheWordsOfAnAnswerWithCodesAreNotRead(t *testing.T) {
	t.Parallel()
	v := api.Validator{Note: "the validator set has its own rules", NoteCode: "of_a_later_release"}
	n := api.Node{Reason: api.ReasonJoiningBySnapshot, Message: "looking for peers with more; soon", Download: &api.Download{}}
	s := delivery.Status{Problem: "a node has an unknown authority", ProblemCode: delivery.ProblemOther}

	released.AddCodes(&v)
	released.AddCodes(&n)
	released.AddCodes(&s)
	if v.NoteCode != "of_a_later_release" || *n.Download != (api.Download{}) || s.ProblemCode != delivery.ProblemOther {
		t.Errorf("the codes have become %q, %+v and %q", v.NoteCode, n.Download, s.ProblemCode)
	}
}
