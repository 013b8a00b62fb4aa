package manual

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func TestTheConstantsAndTheProtocolHaveTheListedRefusalCodes(t *testing.T) {
	t.Parallel()
	var want []string
	for _, code := range chain.RefusalCodes() {
		want = append(want, string(code))
	}
	slices.Sort(want)

	_, table, _ := strings.Cut(read(t, "docs/protocol.md"), "\n| refusal code |")
	table, _, _ = strings.Cut(table, "\n\n")
	firstColumn := strings.Join(regexp.MustCompile(`\n\|[^|]*`).FindAllString(table, -1), "")

	for name, got := range map[string][]string{
		"the constants":    matchesIn(t, "node/chain/refusal.go", `RefusalCode = "(\w+)"`),
		"docs/protocol.md": regexp.MustCompile(`\w+`).FindAllString(firstColumn, -1),
	} {
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("%s: %v\nchain.RefusalCodes: %v", name, got, want)
		}
	}
}
