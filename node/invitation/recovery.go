package invitation

import (
	"fmt"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// parseRecoveries reads the value of [RecoveryKey]. An empty one gives a nil list.
func parseRecoveries(text string, g *chain.Genesis) (*recovery.List, error) {
	if strings.TrimSpace(text) == "" {
		return nil, nil
	}
	list, err := recovery.Parse([]byte(text))
	if err != nil {
		return nil, err
	}
	return list, list.CheckGenesis(g.Hash())
}

// marshalRecoveries returns the file of a list in ASCII. A record's reason may have characters that YAML forbids, or
// that [readManifest] replaces.
func marshalRecoveries(list *recovery.List) string {
	var text strings.Builder
	for _, r := range strings.TrimSpace(string(list.MarshalFile())) {
		if r < utf8.RuneSelf {
			text.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&text, `\u%04x`, unit)
		}
	}
	return text.String()
}
