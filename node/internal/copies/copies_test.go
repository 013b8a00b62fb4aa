package copies

import (
	"testing"
	"time"
)

// A script has an event for each 100 ms: a letter is the greeting of that process on a new connection, and a capital one
// on an old connection. The process 0 has stopped signing, and o has no blocks.
// A dot is a second, + is eight blocks, and * a halt.
// In the result, - is an ignored greeting, and ! an admitted one that proves two copies.
func TestWhichProcessIsAdmitted(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ script, want string }{
		"restarts":                               {"cbadd", "cbadd"},
		"late greetings of an ended process":     {"abAbAbAb", "abAbAbAb"},
		"the lower ID came first":                {"ababab", "aba-a-"},
		"the lower ID came second":               {"bababa", "bab!-a"},
		"the choice lasts while it is heard":     {"baba..a..b", "bab!..a..-"},
		"an outdated copy may catch up":          {"+aoaoao", "+aoa!!!"},
		"the chosen copy ends":                   {"baba...b", "bab!...b"},
		"the ignored copy restarts":              {"babac", "bab!c"},
		"blocks will stop the ignored copy":      {"baba+b", "bab!+b"},
		"the chosen copy cannot end a halt":      {"baba*b", "bab!*b"},
		"a stopped copy never displaces the one": {"b0b0b", "b0b!b"},
	} {
		var tracker Tracker
		var now Moment
		got := []byte(c.script)
		for i, event := range got {
			now.Time += 100 * time.Millisecond
			p, opened := Process{7: event | 0x20}, now.Time
			if event >= 'A' {
				p.MarkAsSigner()
			}
			if event == 'A' {
				opened = 0
			}

			switch {
			case event == '.':
				now.Time += time.Second
			case event == '*':
				now.Halted = true
			case event == '+':
				now.Height += maxBlocks
			case tracker.Greeted(p, opened, now):
				got[i] = '!'
			}
			switch {
			case !tracker.Admits(p, now):
				got[i] = '-'
			case event == 'o':
				tracker.Claimed(0, now)
			case event >= '0':
				tracker.Claimed(now.Height, now)
			}
		}
		if string(got) != c.want {
			t.Errorf("%s: %s gives %s, want %s", name, c.script, got, c.want)
		}
	}
}
