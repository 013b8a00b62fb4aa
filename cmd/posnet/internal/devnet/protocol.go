package devnet

import (
	"os"
	"path/filepath"
)

// version3File is an empty file in the directory of a network that began with protocol version 3. The genesis of such
// a network is one of version 2, which every release reads, and its nodes upgrade at height 1.
const version3File = "protocol-3"

// recordProtocol must precede the genesis, so that a crash between them leaves no network of version 2.
func (d *devnet) recordProtocol() error {
	return os.WriteFile(filepath.Join(d.dir, version3File), nil, 0o600)
}

func beganWithVersion3(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, version3File))
	return err == nil
}

// nodeUpgrade is the value of the nodes' --upgrade; empty if they get none.
func (d *devnet) nodeUpgrade() string {
	if beganWithVersion3(d.dir) {
		return "3@1"
	}
	return d.upgrade
}
