package devnet

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
)

// protocolFile is an empty file in the directory of a network that began with a protocol version from 3 on. The genesis
// of such a network is one of version 2, which every release reads, and its nodes upgrade at height 1.
func protocolFile(dir string, version uint64) string {
	return filepath.Join(dir, fmt.Sprint("protocol-", version))
}

// recordProtocol must precede the genesis, so that a crash between them leaves no network of version 2.
func (d *devnet) recordProtocol() error {
	return os.WriteFile(protocolFile(d.dir, chain.HeaderVersion), nil, 0o600)
}

// initialProtocol is the version that a network began with; 0 if it is that of its genesis.
func initialProtocol(dir string) uint64 {
	for version := uint64(chain.HeaderVersion); version >= chain.Version3; version-- {
		if _, err := os.Stat(protocolFile(dir, version)); err == nil {
			return version
		}
	}
	return 0
}

func beganWithAssets(dir string) bool { return initialProtocol(dir) >= chain.Version3 }

// nodeUpgrade is the value of the nodes' --upgrade; empty if they get none.
func (d *devnet) nodeUpgrade() string {
	initial := initialProtocol(d.dir)
	asked, _ := node.ParseUpgrade(d.upgrade) // check has refused an invalid one
	if initial == 0 || asked.Version > initial {
		return d.upgrade
	}
	return fmt.Sprintf("%d@1", initial)
}
