package doctor

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAChainBelowTheNodesVersionIsAWarningUntilASwitchIsSet(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		node api.Node
		do   string
	}{
		"the newest version":       {api.Node{Height: 9, Protocol: &api.Protocol{Version: 4, Known: 4}}, ""},
		"an older version":         {api.Node{Height: 9, Protocol: &api.Protocol{Version: 3, Known: 4}}, "--upgrade 4@HEIGHT"},
		"two versions behind":      {api.Node{Height: 9, Protocol: &api.Protocol{Version: 2, Known: 4}}, "--upgrade 3@HEIGHT"},
		"in a pod":                 {api.Node{Height: 9, Protocol: &api.Protocol{Version: 3, Known: 4}, NetworkUID: "a"}, "spec.upgrade.version to 4"},
		"a switch is set":          {api.Node{Height: 9, Protocol: &api.Protocol{Version: 3, Known: 4, Upgrade: 50}}, ""},
		"its height has passed":    {api.Node{Height: 50, Protocol: &api.Protocol{Version: 3, Known: 4, Upgrade: 50}}, "a new height"},
		"a chain without a block":  {api.Node{Protocol: &api.Protocol{Version: 2, Known: 4}}, ""},
		"a node that does not say": {api.Node{Height: 9}, ""},
	} {
		c.node.State = api.StateRunning
		got := judgeProtocol(&c.node)
		if (got.Result == Warning) != (c.do != "") || !strings.Contains(got.Do, c.do) {
			t.Errorf("%s: got %+v, want the advice %q", name, got, c.do)
		}
	}
}
