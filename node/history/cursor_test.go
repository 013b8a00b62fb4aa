package history

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func TestACursorIsAPositionThatMayNameABlock(t *testing.T) {
	t.Parallel()
	genesis := chain.Hash{0xc1, 0x57}
	for text, want := range map[string]Cursor{
		"812.3.c1570000":          {Position: At(812, 3)},
		"812.3.c1570000-7d5e0000": At(812, 3).Behind(chain.Hash{0x7d, 0x5e}),
	} {
		if got, err := ParseCursor(text, genesis); err != nil || got != want || got.Text(genesis) != text {
			t.Errorf("%s is %+v (%v), want %+v", text, got, err, want)
		}
	}

	for text, want := range map[string]error{
		"812.3.c1570000-":           ErrPosition,
		"812.3.c1570000-7d5e":       ErrPosition,
		"812.3.c1570000-7d5X0000":   ErrPosition,
		"812.3.c1570000-7d5e000000": ErrPosition,
		"812-3-0-c1570000":          ErrPosition,
		"812.3.00000000-7d5e0000":   ErrOtherChain,
	} {
		if _, err := ParseCursor(text, genesis); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", text, err, want)
		}
	}
}

func FuzzCursor(f *testing.F) {
	genesis := chain.Hash{0xc1, 0x57}
	for _, seed := range []string{"812.3.c1570000", "812.3.c1570000-7d5e0000", "0.0.c1570000-", "-"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseCursor(text, genesis)
		if err != nil {
			return
		}
		if again, err := ParseCursor(c.Text(genesis), genesis); err != nil || again != c {
			t.Errorf("%q is %+v, and then %+v (%v)", text, c, again, err)
		}
	})
}
