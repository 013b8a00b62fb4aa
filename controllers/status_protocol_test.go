package controllers_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/internal/upgrade"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestStatusShowsHowFarAnUpgradeOfTheProtocolIs(t *testing.T) {
	t.Parallel()
	pod := func(ordinal int32, p *api.Protocol) *view.Pod {
		return &view.Pod{Ordinal: ordinal, Node: &api.Node{GenesisHash: "abc", Protocol: p}}
	}
	ready, wants := &api.Protocol{Known: 2, Version: 1}, &api.Protocol{Known: 2, Version: 1, Upgrade: 500}
	for want, pods := range map[string][]*view.Pod{
		"set spec.upgrade.version to 2; with":                {pod(0, ready), pod(1, ready)},
		"only validator 1 would switch to version 2":         {pod(0, ready), pod(1, wants)},
		"the nodes switch to version 2 at height 500":        {pod(0, wants), pod(1, wants)},
		"is possible once the image of validator 0 is newer": {pod(0, nil), pod(1, ready)},
	} {
		if got := controllers.ProtocolStatus(pods, upgrade.Decision{}); got == nil || got.Version != 1 || !strings.Contains(got.Message, want) {
			t.Errorf("status is %+v, want %q", got, want)
		}
	}
	if got := controllers.ProtocolStatus((view.Pods{{}, {Node: &api.Node{}}}).WithGenesis(), upgrade.Decision{}); got != nil {
		t.Errorf("status is %+v before there is a chain", got)
	}
}
