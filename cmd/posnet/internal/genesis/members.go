package genesis

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/keyfile"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/gossip"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// addValidator adds all validators of a file to the genesis, and their addresses to the peers.
func addValidator(in *invitation.Invitation, arg string) error {
	path, units, staked, err := cutAmount(arg)
	if err != nil {
		return err
	}
	list, err := readIdentities(path)
	if err != nil {
		return err
	}

	g := in.Genesis
	for _, id := range list {
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: id.Address, Keys: id.Keys})
		if staked {
			g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: id.Staker(), Validator: id.Address, Amount: units})
		}
		if id.Announce == "" {
			continue
		}
		peer, err := invitation.PeerAddress(id.Announce, gossip.IDOf(id.Keys.Peer).String())
		if err != nil {
			return err
		}
		in.Peers = append(in.Peers, peer)
	}
	return nil
}

// addAccount funds an address, the account of a key file, or each staker of an identity file.
func addAccount(cmd *cobra.Command, g *chain.Genesis, arg string) error {
	who, units, given, err := cutAmount(arg)
	if err != nil {
		return err
	}
	if !given {
		return errors.New("write it as ACCOUNT=POS")
	}
	addresses, err := readAccounts(cmd, who)
	if err != nil {
		return err
	}

	for _, address := range addresses {
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: address, Balance: units})
	}
	return nil
}

// readAccounts returns the accounts that an address, a key file or an identity file stands for, each once.
func readAccounts(cmd *cobra.Command, who string) ([]chain.Address, error) {
	address, err := keyfile.ReadAddress(cmd, who)
	if err == nil {
		return []chain.Address{address}, nil
	}
	if !mayHoldIdentities(who) {
		return nil, err
	}

	list, err := readIdentities(who)
	if err != nil {
		return nil, err
	}
	var stakers []chain.Address
	seen := map[chain.Address]bool{}
	for _, id := range list {
		if !seen[id.Staker()] {
			seen[id.Staker()] = true
			stakers = append(stakers, id.Staker())
		}
	}
	return stakers, nil
}

// mayHoldIdentities reports whether path exists, is not named like a key file, and can be read again.
func mayHoldIdentities(path string) bool {
	_, err := os.Stat(path)
	return err == nil && filepath.Ext(path) != ".pem" && !textfile.IsPipe(path)
}

// readIdentities reads an identity file, or that of a data directory.
func readIdentities(path string) ([]invitation.Identity, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, invitation.IdentityKey)
	}
	b, err := textfile.Read(path, invitation.MaxBytes)
	if err != nil {
		return nil, fmt.Errorf("read the identity (posnet init makes one): %w", terminal.HideSecret(err))
	}
	list, err := invitation.ParseIdentities(b)
	if err != nil {
		return nil, fmt.Errorf("%s %w", path, err)
	}
	return list, nil
}

// cutAmount reads PATH=POS, where the path may contain = too. Without an amount, units is 0 and given is false.
func cutAmount(arg string) (path string, units uint64, given bool, err error) {
	whole, err := cli.ExpandHome(arg)
	before, amount, hasAmount := strings.CutLast(arg, "=")
	if err != nil || !hasAmount {
		return whole, 0, false, err
	}

	units, err = chain.ParsePOS(amount)
	if err != nil {
		if _, statErr := os.Stat(whole); statErr == nil {
			return whole, 0, false, nil
		}
		_, notFile := os.Stat(before)
		_, notAddress := chain.ParseAddress(before)
		if notFile != nil && notAddress != nil { // err quotes the end of what may be a secret
			return "", 0, true, errors.New("what follows the last = is not an amount in POS, such as 100 or 0.5")
		}
		return "", 0, true, err
	}

	path, err = cli.ExpandHome(before)
	return path, units, true, err
}
