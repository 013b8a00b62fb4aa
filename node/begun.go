package node

import (
	"path/filepath"
	"strconv"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/telemetry"
)

// begunSetting is the name of the live setting for [Config.ChainBegun].
const begunSetting = "chain-begun"

// awaitingChain is the reason of a node that may not take part in height 1.
var awaitingChain = telemetry.Reason{
	Code: api.ReasonAwaitingChain,
	Message: "the chain has begun (--chain-begun), and this node has none of its blocks: " +
		"it signs nothing until a peer sends them",
}

// begunFile can only add to the flag. Anything but an explicit false counts as true: a mistake must not allow a second chain.
func (l *liveSettings) begunFile(flag bool) *liveFile {
	file := newLiveFile(begunSetting, l.begun.Load, l.begun.Store, func(value string) (bool, error) {
		begun, err := strconv.ParseBool(value)
		return flag || begun || err != nil, nil
	})
	file.unreadable = func() { l.begun.Store(true) }
	return file
}

// chainHasBegun reports whether the settings show that block 1 is final.
func (l *liveSettings) chainHasBegun() bool { return l.begun.Load() || l.trusted.Load() != nil }

// KnowsChainBegun reports whether these settings would keep a validator with an empty data directory from starting a
// second chain.
func (c *Config) KnowsChainBegun() bool {
	if c.ChainBegun || c.TrustHeight > 0 {
		return true
	}
	if c.LiveDir == "" {
		return false
	}

	var live liveSettings
	file := live.begunFile(false)
	file.path = filepath.Join(c.LiveDir, file.name)
	_, _ = file.load() // the node logs the error
	return live.begun.Load()
}
