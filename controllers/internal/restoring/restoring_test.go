package restoring_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/restoring"
)

// These keep the rows of the tables short.
type (
	Access = restoring.Access
	Hold   = restoring.Hold
	Input  = restoring.Input
	Pod    = restoring.Pod
	Record = restoring.Record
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
		"every pod has it":          {in: Input{Lost: true, Pods: []Pod{full}}, says: "the volume of web-2 has blocks"},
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
			s := restoring.Decide(c.in)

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

func TestAStalePodBlocksNoRestore(t *testing.T) {
	t.Parallel()
	survivor := Pod{Name: "web-1", Ordinal: 1, Answers: true, First: 1, Height: 8, Staked: true}
	pruned, ahead := survivor, survivor
	pruned.First, ahead.Height = 5, 30

	empty := Pod{Name: "web-0", Answers: true}
	copied := Pod{Name: "web-0", Answers: true, First: 1, Height: 8, Successor: true}
	longer, skipped, older := copied, copied, copied
	longer.Height, skipped.Fills, older.Older = 9, true, true
	restored := Pod{Name: "web-0", Answers: true, First: 1, Height: 22, Successor: true, Fills: true}
	fromSnapshot := restored
	fromSnapshot.First = 20
	done := &Record{Height: 22}

	for name, c := range map[string]struct {
		in     Input
		before string
		fill   bool
		reset  []int32
		record uint64
		says   string
	}{
		"an empty pod is filled":                    {in: Input{Lost: true, Pods: []Pod{empty, survivor}}, fill: true},
		"a halt is enough":                          {in: Input{Backup: 22, Pods: []Pod{copied, survivor}}, fill: true},
		"a copy stays until the template restores":  {in: Input{Lost: true, Pods: []Pod{copied, survivor}}, fill: true},
		"then it is reset":                          {in: Input{InTemplate: true, Pods: []Pod{copied, survivor}}, fill: true, reset: []int32{0}},
		"the only volume with a late block stays":   {in: Input{InTemplate: true, Pods: []Pod{longer, survivor}}, fill: true},
		"the only volume with an early block stays": {in: Input{InTemplate: true, Pods: []Pod{copied, pruned}}, fill: true},
		"copies of each other stay":                 {in: Input{InTemplate: true, Pods: []Pod{copied, copied}}, fill: true},
		"survivors stay":                            {in: Input{InTemplate: true, Pods: []Pod{survivor, ahead}}, fill: true},
		"a possible heir stays":                     {in: Input{InTemplate: true, Recovering: true, Pods: []Pod{copied, survivor}}, fill: true},
		"another chain's blocks stay":               {in: Input{InTemplate: true, Disagree: true, Pods: []Pod{copied, survivor}}, fill: true},
		"keys that the backup may know stay":        {in: Input{InTemplate: true, Pods: []Pod{older, survivor}}, fill: true},
		"no pod is reset twice": {
			in: Input{InTemplate: true, Backup: 22, Pods: []Pod{skipped, survivor}}, fill: true,
			says: "the backup reaches block 22, and the pods only block 8",
		},
		"the backup is restored":  {in: Input{InTemplate: true, Backup: 22, Pods: []Pod{restored, survivor}}, fill: true, record: 22},
		"a survivor has more":     {in: Input{InTemplate: true, Backup: 22, Pods: []Pod{restored, ahead}}, fill: true, record: 30},
		"the survivor catches up": {in: Input{Record: done, Pods: []Pod{restored, survivor}}, record: 22, says: "waiting for web-1"},
		"it cannot catch up":      {in: Input{Record: done, Pods: []Pod{fromSnapshot, survivor}}, record: 22, says: "first reset web-1"},
		"a silent pod is named":   {in: Input{Lost: true, Pods: []Pod{empty, survivor, {Name: "web-2"}}}, says: "answer from web-2"},
		"before would be passed":  {in: Input{Lost: true, Pods: []Pod{empty, survivor}}, before: "5", says: "before has no effect"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.in.Spec, c.in.Genesis, c.in.Stored = &v1alpha1.RestoreSpec{GenesisHash: "g", Before: c.before}, "g", true
			s := restoring.Decide(c.in)

			var record uint64
			if s.Record != nil {
				record = s.Record.Height
			}
			if s.Fill != c.fill || !slices.Equal(s.Reset, c.reset) || record != c.record || !strings.Contains(s.Problems[0].Message, c.says) {
				t.Errorf("got %+v, want fill %t, the reset of %v, the record %d, and %q", s, c.fill, c.reset, c.record, c.says)
			}
		})
	}
}
