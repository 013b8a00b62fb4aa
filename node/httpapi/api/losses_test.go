package api_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAReaderChecksFromTheLowestHeightThatHasChanged(t *testing.T) {
	t.Parallel()
	first := api.Loss{Recovery: chain.Hash{1}, FirstHeight: 10, EmptyUntil: 110}
	second := api.Loss{Recovery: chain.Hash{2}, FirstHeight: 300, EmptyUntil: 400}
	other := api.Loss{Recovery: chain.Hash{3}, FirstHeight: 12, EmptyUntil: 900}

	for _, c := range []struct {
		name      string
		seen, now api.Losses
		want      uint64 // 0: nothing has changed
		behind    bool
	}{
		{name: "a chain without losses"},
		{name: "a loss that was seen", seen: api.Losses{first}, now: api.Losses{first}},
		{name: "a first loss", now: api.Losses{first}, want: 10},
		{name: "a second loss", seen: api.Losses{first}, now: api.Losses{first, second}, want: 300},
		{name: "two losses at once", now: api.Losses{first, second}, want: 10},
		{name: "a restore from before the losses", seen: api.Losses{first, second}, now: api.Losses{other}, want: 10},
		{name: "a node that has missed a loss", seen: api.Losses{first, second}, now: api.Losses{first}, behind: true},
		{name: "a node that has missed all", seen: api.Losses{first}, behind: true},
	} {
		if got, changed := c.now.FirstLostSince(c.seen); got != c.want || changed != (c.want != 0) {
			t.Errorf("%s: from %d (changed: %t), want %d", c.name, got, changed, c.want)
		}
		if got := c.now.IsBehind(c.seen); got != c.behind {
			t.Errorf("%s: IsBehind is %t", c.name, got)
		}
	}
}

func TestALossCoversItsWholeRange(t *testing.T) {
	t.Parallel()
	losses := api.Losses{{FirstHeight: 10, EmptyUntil: 110}}
	for height, want := range map[uint64]bool{9: false, 10: true, 110: true, 111: false} {
		if _, found := losses.Covering(height); found != want {
			t.Errorf("height %d: covered is %t", height, found)
		}
	}
}

func TestAMarkOfLossesIsReadAsItWasWritten(t *testing.T) {
	t.Parallel()
	for _, mark := range []api.LossMark{{}, {Count: 2, Newest: chain.Hash{7}}} {
		if got, err := api.ParseLossMark(mark.String()); err != nil || got != mark {
			t.Errorf("%s: %v, %v", mark, got, err)
		}
	}

	fingerprint := chain.Hash{7}.String()
	for _, text := range []string{"", "1", "1:", "1:abc", "0:" + fingerprint, "-1:" + fingerprint, "99999:" + fingerprint} {
		if mark, err := api.ParseLossMark(text); err == nil {
			t.Errorf("%q is read as %s", text, mark)
		}
	}
}

func FuzzLossMark(f *testing.F) {
	f.Add("0")
	f.Add(api.LossMark{Count: 2, Newest: chain.Hash{7}}.String())
	f.Fuzz(func(t *testing.T, text string) {
		mark, err := api.ParseLossMark(text)
		if err != nil {
			return
		}
		if again, err := api.ParseLossMark(mark.String()); err != nil || again != mark {
			t.Errorf("%q is %+v, whose text gives %+v (%v)", text, mark, again, err)
		}
	})
}
