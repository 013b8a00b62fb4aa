package query

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/httpapi/api"
)

func TestANodeWhoseUpgradeHeightHasPassedSaysSo(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		upgrade, height uint64
		hasPassed       bool
	}{{0, 10, false}, {11, 10, false}, {10, 10, true}, {3, 10, true}} {
		text := protocolText(&api.Protocol{Version: 3, Known: 4, Upgrade: c.upgrade}, c.height)
		if strings.Contains(text, "has passed") != c.hasPassed {
			t.Errorf("%+v: %s", c, text)
		}
	}
}
