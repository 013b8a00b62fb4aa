package replica

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
)

// Upgrade is the height from which on new blocks should have the next version of the protocol. The zero value: never.
type Upgrade struct{ Version, Height uint64 }

func (r *Replica) wantedVersion() uint64 {
	version, u := r.tip.version, r.cfg.Upgrade()
	isDue := u.Version <= chain.HeaderVersion && r.tip.height+1 >= u.Height
	isNewChain := r.tip.height == 0 && version == 2 // it may begin with any later version
	switch {
	case r.tip.height == 0 && r.cfg.Genesis.Protocol > version:
		return r.cfg.Genesis.Protocol
	case isDue && (u.Version == version+1 || (isNewChain && u.Version > version)):
		return u.Version
	}
	return version
}

// noteUpgrade informs the core when the wanted version has changed.
func (r *Replica) noteUpgrade() {
	if v := r.wantedVersion(); v != r.signalledVersion {
		r.signalledVersion = v
		r.handle(consensus.Wanted{Version: v})
	}
}

// ErrUpgradeNeeded means that the chain continues under rules that this release does not know.
var ErrUpgradeNeeded = errors.New("this release is too old for the chain: update the node, and it continues")

// checkVersion fails with [ErrUpgradeNeeded] if a block is final and of a version that this release does not know.
func (r *Replica) checkVersion(raw, rawCert []byte) error {
	version, height, hash, newer := chain.NewerBlock(raw)
	if !newer || height != r.tip.height+1 {
		return nil
	}
	var cert chain.Certificate
	err := chain.Decode(rawCert, &cert, chain.MaxBlockBytes)
	if err == nil {
		err = r.recoveries.VerifyCertificate(r.tip.set, r.genesis, height, hash, &cert, r.cfg.Signatures)
	}
	if err != nil {
		return errors.Join(ErrHostile, err)
	}
	return fmt.Errorf("%w: block %d has version %d of the protocol, this release knows those up to %d", ErrUpgradeNeeded, height, version, chain.HeaderVersion)
}
