package devnet

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/pflag"
)

// version3File is an empty file in the directory of a network that began with protocol version 3. The genesis of such
// a network is one of version 2, and its nodes upgrade at height 1.
const version3File = "protocol-3"

// protocolFlag adds version 3 to the flag --protocol of a genesis.
type protocolFlag struct {
	pflag.Value
	version3 bool
}

// extend replaces the value of the flag, and makes version 3 its default.
func (p *protocolFlag) extend(f *pflag.Flag) {
	p.Value = f.Value
	p.version3 = true

	f.Value = p
	f.DefValue = p.String()
	f.Usage = "`version` of the protocol that a new chain begins with: 1, 2 or 3"
}

func (p *protocolFlag) String() string {
	if p.version3 {
		return "3"
	}
	return p.Value.String()
}

func (p *protocolFlag) Set(version string) error {
	p.version3 = version == "3"
	switch version {
	case "1", "2":
		return p.Value.Set(version)
	case "3":
		return p.Value.Set("2")
	}
	return errors.New("the versions are 1, 2 and 3")
}

// recordProtocol must precede the genesis. Without a genesis, the file is left from a start that failed.
func (d *devnet) recordProtocol() error {
	file := filepath.Join(d.dir, version3File)
	if d.protocol.version3 {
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
