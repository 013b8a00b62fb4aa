package view

import (
	"testing"

	"github.com/posnet/posnet/node/httpapi/api"
)

func TestTheWordsOfAJoiningNodeDecideNothing(t *testing.T) {
	t.Parallel()
	for message, download := range map[string]api.Download{
		"no peer offers a snapshot":         {Seeking: true, Progress: "alone", Problem: "no peer is connected"},
		"looking for peers with more; 25 %": {Progress: "25 %"},
	} {
		v := &Pod{Node: &api.Node{Reason: api.ReasonJoiningBySnapshot, Message: message, Download: &download}}
		if v.seeksSnapshot() != download.Seeking || v.JoinTrouble() != download.Problem {
			t.Errorf("with %q, it seeks: %t, and its trouble is %q; want %+v", message, v.seeksSnapshot(), v.JoinTrouble(), download)
		}
	}
}
