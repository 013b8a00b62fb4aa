package doctor

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// loadedKey is the result of [keys.LoadPrivateFile].
type loadedKey struct {
	key     keys.PrivateKey
	warning string
	err     error
}

func loadKey(file string) loadedKey {
	key, warning, err := keys.LoadPrivateFile(file)
	return loadedKey{key, warning, err}
}

// checkKeys checks that this user can read all keys, and no other user can.
func checkKeys(s *subject) Finding {
	account, peer, validator := s.cfg.KeyFiles()
	files := []string{account, peer, validator[0], validator[1]}
	var bad []Finding
	missing := 0
	for _, file := range files {
		loaded := s.account()
		if file != account {
			loaded = loadKey(file)
		}
		warning, err := loaded.warning, loaded.err
		if err != nil && file == s.cfg.KeyFile {
			err = fmt.Errorf("%s: %w", s.cfg.AccountKeySource(), err)
		}
		switch {
		case errors.Is(err, fs.ErrNotExist) && (file != account || s.cfg.KeyFile == ""):
			missing++
			if s.cfg.HasJoined() {
				bad = append(bad, fault("restore the key from a copy, or start with an empty data directory as a new validator", "%s is gone, and %s belongs to a running network", file, s.cfg.DataDir))
			}
		case errors.Is(err, fs.ErrPermission):
			bad = append(bad, fault("run this command, and the node, as the user that owns the keys", "%v", err))
		case err != nil:
			bad = append(bad, fault("give the right file, or restore it from a copy", "%v", err))
		case warning != "" && s.cfg.NetworkUID == "": // in a pod the kubelet sets the modes, and there is no other user
			bad = append(bad, warn(terminal.Command("chmod", "600", terminal.Path(file)), "others can read %s", file))
		}
	}
	switch {
	case len(bad) > 0:
		return worst(bad)
	case missing > 0 && s.cfg.ExpectsKeys():
		return warn("if this is an existing validator, mount its volume or correct --data-dir",
			"chain-begun is set, but %s has no keys: the node would make new ones", s.cfg.DataDir)
	case missing > 0:
		return ok("the node makes them at its first start")
	}
	return ok("readable by this user only")
}

const wrongAccountKeyAdvice = "give the node its first account key; docs/troubleshooting.md#wrongaccountkey has the steps"

// checkGenesis checks that the genesis, the data directory and its keys belong to the same network.
func checkGenesis(s *subject) Finding {
	found := s.genesis()
	g, doubts := found.Genesis, ""
	if found.doubts != nil {
		doubts = fmt.Sprintf("%s: %s; a missing key is 0, of a repeated one the last counts", s.cfg.Genesis, strings.Join(found.doubts, "; "))
	}
	switch {
	case found.err != nil && doubts != "":
		return fault("write each key once, as the other nodes have the file", "%v. %s", found.err, doubts)
	case found.err != nil:
		return fault("give the genesis of this network with --genesis or --invitation, or another --data-dir with new keys", "%v", found.err)
	case doubts != "":
		return warn("if no other node has started this chain, write each key once, and give the same file to all nodes; otherwise leave it", "%s", doubts)
	case g == nil && s.cfg.AwaitGenesis:
		return ok("the node waits for %s", s.cfg.Genesis)
	case g == nil:
		return fault("give one with --invitation FILE, or with --genesis FILE as 'posnet genesis create' makes it", "%s has none", s.cfg.DataDir)
	}
	text := fmt.Sprintf("%s (%.8s)", g.ChainID, g.Hash())
	_, _, validator := s.cfg.KeyFiles()
	own := s.account()
	if own.err != nil {
		return ok("%s", text)
	}
	consensus := loadKey(validator[0])
	for _, v := range g.Validators {
		if consensus.err == nil && v.Keys.Consensus == consensus.key.Public() && v.Address != own.key.Public() {
			wrong := &node.WrongAccountKey{Registered: v.Address, Loaded: own.key.Public(), Source: s.cfg.AccountKeySource()}
			return fault(wrongAccountKeyAdvice, "%v", wrong)
		}
	}

	i := slices.IndexFunc(g.Validators, func(v chain.GenesisValidator) bool { return v.Address == own.key.Public() })
	if i < 0 {
		return ok("%s; this node is not a validator of it", text)
	}
	if consensus.err == nil && consensus.key.Public() != g.Validators[i].Keys.Consensus {
		return fault("start with the data directory whose keys are in the genesis: this one cannot sign for the validator", "%s names this account with another consensus key", text)
	}

	validates := ok("%s; this node is a validator of it", text)
	if s.lacksChainBegun() { // no warning: without a copy of its keys, a validator does not outlive its data directory
		validates.Do = "once the chain has a block, add --chain-begun: " +
			"without it, copies of the keys in empty data directories can start a second chain"
	}
	return validates
}

// lacksChainBegun reports whether a node has run before without that setting, and has no operator that sets it.
func (s *subject) lacksChainBegun() bool {
	if s.cfg.NetworkUID != "" || s.cfg.KnowsChainBegun() {
		return false
	}
	return s.cfg.HasJoined()
}
