// Package stopreason names the reasons why a node stops signing. The sign-state stores them, metrics have them as
// labels, and the API reports them, so they never change.
package stopreason

const (
	// DoubleIdentity means that another process signs with the node's key.
	DoubleIdentity = "DoubleIdentity"
	// StateDiverged means that a quorum accepted a block that the node finds invalid.
	StateDiverged = "StateDiverged"
	// UpgradeNeeded means that the node's release is too old for the chain.
	UpgradeNeeded = "UpgradeNeeded"
)

// IfHalted follows the advice to resume after [DoubleIdentity]. Peers keep the unknown vote until its height is final, so
// the node would stop again.
const IfHalted = "If the height in 'posnet query status' stays below that although all other validators run, " +
	"resuming cannot help: keep this node off, and drop its validator in a recovery, see docs/recovery.md"
