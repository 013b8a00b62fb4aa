package restoring

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestOnlyANetworkWithoutTheLedgerIsFilled(t *testing.T) {
	t.Parallel()
	empty, silent := Pod{Name: "web-0", Answers: true}, Pod{Name: "web-1"}
	full := Pod{Name: "web-2", Answers: true, Height: 7}
	known := Pod{Name: "web-3", Answers: true, Height: 7, KnownKeys: true}

	for name, c := range map[string]struct {
		in           Input
		fill, record bool
		says         string
	}{
		"a silent pod may have it":  {in: Input{Lost: true, Pods: []Pod{empty, silent}}},
		"a pod has it":              {in: Input{Lost: true, Pods: []Pod{empty, full}}, says: "the volume of web-2 has blocks"},
		"other owners have it":      {in: Input{InTemplate: true, Quorum: true, Pods: []Pod{full, silent}}, record: true},
		"one volume is not filled":  {in: Input{InTemplate: true, Pods: []Pod{full, silent}}, fill: true, says: "1 of 2"},
		"old keys were brought":     {in: Input{InTemplate: true, Pods: []Pod{known}}, fill: true, says: "knows the keys of web-3"},
		"restored volumes are gone": {in: Input{Record: &Record{Height: 7}, Pods: []Pod{empty}}, fill: true, says: "0 of 1"},
		"other owners may have it": {
			in: Input{Record: &Record{Height: 7}, Shared: true, Reached: 9, Pods: []Pod{full}}, record: true,
			says: "although block 9 was final, and its validators are missing: if other owners still have the chain",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.in.Spec, c.in.Genesis, c.in.Stored = &v1alpha1.RestoreSpec{GenesisHash: "g"}, "g", true
			s := Decide(c.in)

			var message string
			for _, p := range s.Problems {
				message += p.Message
			}
			fits := strings.Contains(message, c.says) && (message == "") == (c.says == "")
			if s.Fill != c.fill || (s.Record != nil) != c.record || !fits {
				t.Errorf("got %+v, want fill %t, a record %t, and %q", s, c.fill, c.record, c.says)
			}
		})
	}
}
