package continuity

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// store is the blocks of a pod. From the height forkAt on, they are those of another chain.
type store struct {
	first, height, forkAt uint64
	fails                 bool
}

func (s store) hash(height uint64) chain.Hash {
	if s.fails || height < s.first || height > s.height {
		return chain.Hash{}
	}
	return chain.Sum(fmt.Append(nil, height, s.forkAt > 0 && height >= s.forkAt))
}

func TestPodsAreComparedWhereTheirBlocksOverlap(t *testing.T) {
	t.Parallel()
	recorded := Block{Height: 10, Hash: store{height: 10}.hash(10)}
	for name, c := range map[string]struct {
		stores   []store
		sides    string
		complete bool
		record   RecordState
	}{
		"no pods":   {nil, "[]", true, RecordUnchecked},
		"one chain": {[]store{{height: 30}, {height: 3}, {}, {first: 20, height: 31}}, "[]", true, RecordConfirmed},
		"a fork above a lagging pod": {
			[]store{{height: 3}, {height: 30, forkAt: 20}, {height: 31}, {height: 32}}, "[[1] [2 3]]", true, RecordConfirmed,
		},
		"a fork that only the archive shows": {
			[]store{{height: 5, forkAt: 1}, {first: 80, height: 90}, {height: 91}}, "[[0] [2]]", true, RecordConfirmed,
		},
		"a failing pod between the sides": {
			[]store{{height: 5, forkAt: 1}, {height: 6, fails: true}, {height: 7}}, "[[0] [2]]", false, RecordUnchecked,
		},
		"no common block": {[]store{{height: 5, forkAt: 1}, {first: 80, height: 90}}, "[]", false, RecordPassed},
		"a second chain":  {[]store{{height: 12, forkAt: 1}}, "[]", true, RecordReplaced},
	} {
		var pods []Pod
		for i, s := range c.stores {
			pods = append(pods, Pod{Ordinal: int32(i), First: s.first, Height: s.height})
		}
		got := Compare(pods, recorded, func(queries []Query) (answers []chain.Hash) {
			for _, q := range queries {
				answers = append(answers, c.stores[q.Ordinal].hash(q.Height))
			}
			return answers
		})
		if fmt.Sprint(got.Sides) != c.sides || got.Complete != c.complete || got.Record != c.record {
			t.Errorf("%s: got %+v, want %s, %t and %d", name, got, c.sides, c.complete, c.record)
		}
	}
}

func TestAChainIsLostOnlyIfWaitingCannotHelp(t *testing.T) {
	t.Parallel()
	empty, behind, survivor := Pod{Emptied: true, Stake: 1}, Pod{Height: 9, Stake: 1}, Pod{Ordinal: 3, Height: 10, Stake: 1}
	fetching, away := Pod{Height: 2, Loading: true, Emptied: true, Stake: 1}, []int32{2}
	for name, c := range map[string]struct {
		facts LossFacts
		says  string
	}{
		"no pod answers":                       {LossFacts{Silent: away}, ""},
		"only an empty pod answers":            {LossFacts{Pods: []Pod{empty}, Silent: away}, ""},
		"the most advanced pod restarts":       {LossFacts{Pods: []Pod{behind}, Silent: away}, ""},
		"all fetch it from other owners":       {LossFacts{Pods: []Pod{fetching, fetching}}, ""},
		"one of four is emptied":               {LossFacts{Pods: []Pod{empty, survivor}}, ""},
		"other owners may have a quorum":       {LossFacts{Pods: []Pod{empty, empty, survivor}, StakeUnknown: true}, ""},
		"all are empty":                        {LossFacts{Pods: []Pod{empty}}, "any of its blocks"},
		"all are behind":                       {LossFacts{Pods: []Pod{behind}}, "block 10 was final"},
		"a quorum is behind":                   {LossFacts{Pods: []Pod{behind}, Silent: away, HearsQuorum: true}, "has fallen"},
		"two of four are emptied":              {LossFacts{Pods: []Pod{empty, fetching, survivor}}, "survives at validator 3"},
		"two are emptied, and others are away": {LossFacts{Pods: []Pod{empty, empty}, Silent: away}, "bring back validator 2"},
	} {
		c.facts.Reached, c.facts.TotalStake = 10, 4
		if got := Loss(c.facts); !strings.Contains(got, c.says) || (got == "") != (c.says == "") {
			t.Errorf("%s: got %q, want %q", name, got, c.says)
		}
	}
}
