package cli

import (
	"fmt"
	"os"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/connection"
)

// NodeDefaultUsage ends the help of a flag that names nodes.
const NodeDefaultUsage = "POSNET_NODE or POSNET_CONNECTION_DIR sets the default"

// defaults returns the settings of the environment for the defaults of flags, or none if the connection directory is
// invalid. Only a command that needs the directory reports that.
func defaults() *connection.Settings {
	settings, err := connection.Load("")
	if err != nil {
		return &connection.Settings{}
	}
	return settings
}

func defaultNodes() []string {
	if list := os.Getenv("POSNET_NODE"); list != "" {
		return strings.Split(list, ",")
	}
	if nodes := defaults().Nodes; len(nodes) > 0 {
		return nodes
	}
	return []string{defaultNode}
}

// EnvironmentNamesNodes reports whether the default of --node comes from POSNET_NODE or the connection directory.
func EnvironmentNamesNodes() bool { return len(defaults().Nodes) > 0 }

// DefaultGenesisHash is the default of a --genesis-hash that a command requires: that of the connection directory, or "".
func DefaultGenesisHash() string {
	genesis := defaults().Genesis
	if genesis.IsZero() {
		return ""
	}
	return genesis.String()
}

// NoGenesisHash returns the error for a required --genesis-hash that is empty: that of an invalid connection directory,
// or else missing.
func NoGenesisHash(missing error) error {
	if _, err := connection.Load(""); err != nil {
		return err
	}
	return missing
}

// CheckChain fails if the connection directory names another chain than that of a node. It is for commands that do not use
// [Remote.Dial].
func CheckChain(address string, genesis chain.Hash) error {
	want := defaults()
	if want.Genesis.IsZero() || want.Genesis == genesis {
		return nil
	}
	return fmt.Errorf("the node at %s belongs to chain %s, not to chain %s, which the connection directory %s names",
		address, genesis.Short(), want.Genesis.Short(), want.Dir)
}

// NodeTransport returns a transport that trusts the authorities of the connection directory.
func NodeTransport(build connection.BuildTransport) (*connection.NodeTransport, error) {
	settings, err := connection.Load("")
	if err != nil {
		return nil, err
	}
	return settings.Transport(build)
}
