package api

// The headers in which a node that has a chain describes itself, on every response.
const (
	// HeaderGenesisHash is the hash of the genesis of the node's chain, in hexadecimal.
	HeaderGenesisHash = "X-Genesis-Hash"
	// HeaderFinalHeight is the height of the node's last final block when it began to answer.
	HeaderFinalHeight = "X-Final-Height"
	// HeaderSynced is "false" while the node is catching up, hears validators with at most two thirds of the stake,
	// or lacks a recovery that a seed or a validator reports. Otherwise it is "true".
	HeaderSynced = "X-Node-Synced"
	// HeaderLosses is the [LossMark] of the node's chain. Clients refuse a node that answers without it.
	HeaderLosses = "X-Losses"
)

// ParamMinHeight is the query parameter with the lowest height at which a node may answer a request about the chain.
// A node that does not reach it within a second does nothing, and answers [CodeUnavailable] with a detail of this name.
const ParamMinHeight = "minHeight"
