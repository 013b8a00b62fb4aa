package explorer

import (
	"testing"
	"time"
)

func TestAMemoCannotLookLikeAnother(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"order-4711": "order-4711", "café ☕ 👩\u200d🚀": "café ☕ 👩\u200d🚀", "\xff\x00": "0xff00",
		"order-\u202e1174": `order-\u202e1174`, "a\nb": `a\u000ab`, "pay\u200bpal": `pay\u200bpal`,
		"می\u200cخواهم": "می\u200cخواهم", "pay\u200cpal": `pay\u200cpal`, "۱\u200c۲": `۱\u200c۲`,
	} {
		if got := memo([]byte(text)); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}

func TestATimeHasItsDateUnlessItIsOfToday(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 2, 0, 30, 0, 0, time.UTC)
	for ago, want := range map[time.Duration]string{time.Minute: "00:29:00", time.Hour: "2026-03-01 23:30:00"} {
		if got := when(now.Add(-ago), now); got != want {
			t.Errorf("%s ago: got %s, want %s", ago, got, want)
		}
	}
}
