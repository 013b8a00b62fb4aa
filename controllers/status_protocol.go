package controllers

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// protocolStatus is the version of the chain, and what an upgrade to the next one needs, by the pods that report a
// genesis; nil without one.
func protocolStatus(running []*view.Pod, waits string) *v1alpha1.ProtocolStatus {
	if len(running) == 0 {
		return nil
	}
	var wanting []int32
	version, newest, height := uint64(1), uint64(chain.HeaderVersion), uint64(0)
	for _, v := range running {
		newest = max(newest, v.SupportedProtocol())
		if p := v.Node.Protocol; p != nil {
			version = max(version, p.Version)
			if p.Upgrade > 0 {
				wanting, height = append(wanting, v.Ordinal), max(height, p.Upgrade)
			}
		}
	}
	const manual = "docs/upgrading.md#upgrade-the-protocol"
	known, last := view.ProtocolOf(running)
	var message string
	switch {
	case waits != "":
		message = fmt.Sprintf("version %d is pending: %s", version+1, waits)
	case newest <= version:
		message = "the newest that the nodes support"
	case known <= version:
		message = fmt.Sprintf("version %d is possible once the image of %s is newer, see %s",
			version+1, policy.Names(last), manual)
	case len(wanting) == 0:
		message = fmt.Sprintf("the nodes support version %d; spec.upgrade switches the chain to it, see %s", version+1, manual)
	case len(wanting) < len(running):
		message = fmt.Sprintf("only %s would switch to version %d at height %d, see %s",
			policy.Names(wanting), version+1, height, manual)
	default:
		message = fmt.Sprintf("the nodes switch to version %d at height %d", version+1, height)
	}
	return &v1alpha1.ProtocolStatus{Version: int64(version), Message: problem.Truncate(message, 512)}
}
