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
