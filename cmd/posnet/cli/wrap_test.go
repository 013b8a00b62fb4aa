package cli

import (
	"strings"
	"testing"
)

func TestParagraphsAreFilledAndItemsKeepTheirLines(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("word ", 15)
	got := wrapProse("One\nparagraph.\n\nCodes:\n  0  final\n  1  " + long + "\n     end\nAfter.")
	want := "One paragraph.\n\nCodes:\n  0  final\n  1  " + strings.TrimSpace(long) + "\n     end\nAfter.\n"
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestALongExampleStaysOneCommandOfAShell(t *testing.T) {
	t.Parallel()
	got := wrapExamples(`  posnet version   # short
  posnet tx transfer alice.pem 5 --once order-4711 --key-file bob.pem --memo 'a b c' \
    --wait   # pays once`)
	want := `  posnet version   # short
  # pays once
  posnet tx transfer alice.pem 5 --once order-4711 --key-file bob.pem \
    --memo 'a b c' --wait
`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
