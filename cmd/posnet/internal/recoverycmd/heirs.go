package recoverycmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

const unknownOwnersAdvice = `--replace-all cannot tell whose the lost validators were, and goes by their stake alone.
If some were another owner's, plan again with --drop for those, so that their stake does not move to your validators.`

const rejoinAdvice = `The stake of a dropped validator stays its stakers', and does not vote. Another owner that joins again moves its
stake to its new validators: 'posnet tx unstake ADDRESS all' with the validator that has it, and then 'posnet tx stake'.`

// Heir is a new validator that may take the place of any lost one.
type Heir struct {
	Name    string // for messages
	Address chain.Address
	Keys    chain.ValidatorKeys

	dataDir string // "" if it is unknown
}

// Succession is what --replace-all needs. The first heir replaces the owner's lost validator with the most stake, and so
// on. All other validators are dropped.
type Succession struct {
	Heirs []Heir
	// Own are the validators that are known to be this owner's. If no lost one is among them, all count as its own.
	Own []chain.Address
	// SoleOwner means that the chain is known to have no other owner.
	SoleOwner bool
}

// complete makes a request replace or drop every validator that it does not name.
func (s *Succession) complete(request *recovery.Request, reports []*recovery.Report) error {
	halted := haltedValidators(reports)
	heirs, err := s.freeHeirs(request, halted)
	if err != nil {
		return err
	}

	lost := slices.DeleteFunc(slices.Clone(halted), func(v chain.RecoveryValidator) bool { return isNamed(*request, v.Address) })
	slices.SortStableFunc(lost, func(a, b chain.RecoveryValidator) int { return cmp.Compare(b.Stake, a.Stake) })
	knowsOwner := slices.ContainsFunc(halted, s.owns)

	for _, v := range lost {
		isForeign := knowsOwner && !s.owns(v)
		if isForeign || len(heirs) == 0 {
			request.Drop = append(request.Drop, v.Address)
			continue
		}
		replacement := recovery.Replacement{Lost: v.Address, Address: heirs[0].Address, Keys: heirs[0].Keys}
		request.Replace = append(request.Replace, replacement)
		heirs = heirs[1:]
	}
	return nil
}

func (s *Succession) owns(v chain.RecoveryValidator) bool { return slices.Contains(s.Own, v.Address) }

// freeHeirs returns each heir once, unless the request names it. It refuses keys that are not new.
func (s *Succession) freeHeirs(request *recovery.Request, halted []chain.RecoveryValidator) (free []Heir, _ error) {
	if len(s.Heirs) == 0 {
		return nil, errors.New("--replace-all has no new validator: name data directories after it, or their nodes with --node")
	}

	taken := map[chain.Address]bool{}
	for _, r := range request.Replace {
		taken[r.Address] = true
	}
	for _, heir := range s.Heirs {
		hasKeys := func(v chain.RecoveryValidator) bool {
			return v.Address == heir.Address || v.Keys.Consensus == heir.Keys.Consensus
		}
		if slices.ContainsFunc(halted, hasKeys) {
			return nil, fmt.Errorf("%s has the keys of a validator: if that has survived with its volume, leave out --replace-all, "+
				"and the command lists the lost ones for --drop; after a restore, it needs new keys", heir.Name)
		}
		if !taken[heir.Address] {
			free = append(free, heir)
		}
		taken[heir.Address] = true
	}
	return free, nil
}

// report says whose stake a record moves where.
func (s *Succession) report(cmd *cobra.Command, r *recovery.Record, reports []*recovery.Report) {
	for _, v := range r.Removed {
		stake := fmt.Sprintf("%s (%s%s)", v.Address, pos(v.Stake), stakedBy(reports, v.Address))
		line := stake + " is dropped"
		if i := slices.IndexFunc(r.Heirs, func(h chain.Heir) bool { return h.Lost == v.Address }); i >= 0 {
			line = s.nameOf(r.Heirs[i].Address) + " replaces " + stake
		}
		cmd.PrintErrln(terminal.Line(line))
	}

	isForeign := func(v chain.RecoveryValidator) bool { return !s.owns(v) }
	switch knowsOwner := slices.ContainsFunc(r.Removed, s.owns); {
	case knowsOwner && slices.ContainsFunc(r.Removed, isForeign):
		cli.Warn(cmd, "--replace-all drops the validators that are not yours.\n"+rejoinAdvice)
	case !knowsOwner && !s.SoleOwner && len(r.Removed) > 1:
		cli.Warn(cmd, unknownOwnersAdvice+"\n"+rejoinAdvice)
	}
}

func (s *Succession) nameOf(heir chain.Address) string {
	if i := slices.IndexFunc(s.Heirs, func(h Heir) bool { return h.Address == heir }); i >= 0 {
		return s.Heirs[i].Name
	}
	return heir.String()
}

// namedStakers is how many stakers of a validator a message names.
const namedStakers = 3

// stakedBy continues a phrase with the stakers of a validator, if a report has them.
func stakedBy(reports []*recovery.Report, validator chain.Address) string {
	all := highest(reports).Stakers
	i := slices.IndexFunc(all, func(entry recovery.Stakers) bool { return entry.Validator == validator })
	if i < 0 || len(all[i].Stakers) == 0 {
		return ""
	}

	stakers := all[i].Stakers
	var names []string
	for _, staker := range stakers[:min(len(stakers), namedStakers)] {
		names = append(names, cli.Short(staker))
	}
	text := " of " + strings.Join(names, ", ")
	if unnamed := len(stakers) - len(names); unnamed > 0 {
		text += fmt.Sprintf(" and %d more", unnamed)
	}
	return text
}

// readHeir reads an identity file, or that of a data directory.
func readHeir(path string) (none Heir, _ error) {
	path, err := cli.ExpandHome(path)
	if err != nil {
		return none, err
	}
	heir := Heir{Name: path}
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		heir.dataDir, path = path, filepath.Join(path, invitation.IdentityKey)
	}

	text, err := textfile.Read(path, invitation.MaxBytes)
	if err != nil {
		return none, fmt.Errorf("read the identity (posnet init makes one): %w", err)
	}
	identities, err := invitation.ParseIdentities(text)
	if err != nil {
		return none, fmt.Errorf("%s %w", path, err)
	}
	if len(identities) != 1 {
		return none, fmt.Errorf("%s has %d identities: name a file with one", path, len(identities))
	}
	heir.Address, heir.Keys = identities[0].Address, identities[0].Keys
	return heir, nil
}
