package devnet

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// version3File is an empty file in the directory of a network that began with protocol version 3. The genesis of such
// a network is one of version 2, which every release reads, and its nodes upgrade at height 1.
const version3File = "protocol-3"

// recordProtocol must precede the genesis. Without a genesis, the file is left from a start that failed.
func (d *devnet) recordProtocol() error {
	file := filepath.Join(d.dir, version3File)
	if d.rules.Protocol != 0 {
		return os.WriteFile(file, nil, 0o600)
	}

	err := os.Remove(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("record the protocol version: %w", err)
	}
	return nil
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
