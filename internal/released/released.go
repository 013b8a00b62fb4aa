// Package released reads the sentences of programs up to release 0.8.0, which send no codes beside them.
//
// The words here are those that were released, so they never change. A fact that a program newly needs gets a code or
// a field in the answer, and no entry here.
package released

import (
	"strings"

	"github.com/posnet/posnet/internal/service/delivery"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Answer is what has a sentence with a code beside it.
type Answer interface {
	*api.Validator | *api.Node | *delivery.Status
}

// AddCodes gives an answer the codes that its words stand for. It leaves one alone that has its codes, so later
// releases are free to change their words.
func AddCodes[A Answer](answer A) {
	switch a := any(answer).(type) {
	case *api.Validator:
		if a.Note == "" || a.NoteCode != "" {
			return
		}
		a.NoteCode = codeOf(a.Note, strings.HasPrefix, api.NoteExcluded, []phrase{
			{"it leaves the set with block ", api.NoteLeaves},
			{"it joins the set with block ", api.NoteJoins},
			{"the validator set has its ", api.NoteSetFull},
			{"nothing keeps it out: ", api.NoteMayEnter},
			{"it left because it had missed ", api.NoteMayEnter},
			{"it contradicted itself, and may join again", api.NoteMayEnter},
		})
		// The operator shows this note only for a node that does run.
		a.Note = strings.TrimSuffix(a.Note, ", once its node runs and has caught up")

	case *api.Node:
		downloads := a.Reason == api.ReasonJoiningBySnapshot || a.Reason == api.ReasonTrustedBlockTooOld
		if !downloads || a.Download != nil {
			return
		}
		progress, problem, _ := strings.Cut(a.Message, "; ")
		seeking := strings.HasPrefix(progress, "looking for peers")
		a.Download = &api.Download{Seeking: seeking, Progress: progress, Problem: problem}

	case *delivery.Status:
		if a.Problem == "" || a.ProblemCode != "" {
			return
		}
		a.ProblemCode = codeOf(a.Problem, strings.Contains, delivery.ProblemOther, []phrase{
			{"the response is 401 ", delivery.ProblemUnauthorized},
			{"the response is 403 ", delivery.ProblemUnauthorized},
			{"connect to the database: ", delivery.ProblemNoDatabase}, // which may have an unknown authority too
			{"unknown authority", delivery.ProblemUnknownAuthority},
		})
	}
}

// phrase is a part of a sentence, and the code that it stands for.
type phrase struct{ words, code string }

// codeOf returns the code of the first phrase that a sentence has.
func codeOf(sentence string, has func(sentence, words string) bool, otherwise string, phrases []phrase) string {
	for _, p := range phrases {
		if has(sentence, p.words) {
			return p.code
		}
	}
	return otherwise
}
