package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// privateNote is the content of the private mark. Only the mark's presence counts.
const privateNote = "This chain is private. A node that is restored from this archive serves only members and guests.\n"

// Root is what exists directly in the chain's directory.
type Root struct {
	Empty   bool
	Genesis bool
	Private bool // the chain is private, or was at some time
}

// ReadRoot lists the chain's directory.
func (a *Archive) ReadRoot(ctx context.Context) (Root, error) {
	known := []string{genesisName, privateName, recoveriesDir, blocksDir, statesDir, basesDir, earlierDir, desksDir}
	names, err := listed(ctx, a, "", func(name string) (string, bool) { return name, slices.Contains(known, name) })
	return Root{
		Empty:   len(names) == 0,
		Genesis: slices.Contains(names, genesisName),
		Private: slices.Contains(names, privateName),
	}, err
}

// Chains lists the genesis hashes of all archives in the bucket.
func (a *Archive) Chains(ctx context.Context) ([]chain.Hash, error) {
	return chainsIn(ctx, a.cfg.Bucket)
}

// WriteGenesis stores the genesis. Call it only if it is missing: other recipients could not read it any more.
func (a *Archive) WriteGenesis(ctx context.Context, g *chain.Genesis) error {
	return a.writeGenesis(ctx, genesisName, g)
}

func (a *Archive) writeGenesis(ctx context.Context, name string, g *chain.Genesis) error {
	file, err := g.MarshalFile()
	if err != nil {
		return err
	}
	return a.put(ctx, name, file)
}

// ReadGenesis returns the genesis, which has the trusted hash.
func (a *Archive) ReadGenesis(ctx context.Context) (*chain.Genesis, error) {
	return a.readGenesis(ctx, genesisName)
}

func (a *Archive) readGenesis(ctx context.Context, name string) (*chain.Genesis, error) {
	o, err := a.get(ctx, name)
	if err != nil {
		return nil, err
	}
	g, err := chain.ParseGenesis(o.content)
	if err != nil {
		return nil, a.Blame(name, err)
	}
	if hash := g.Hash(); hash != a.cfg.Genesis {
		return nil, a.Blame(name, fmt.Errorf("it is the genesis of another chain, %s", hash))
	}
	return g, nil
}

// MarkPrivate records that the chain is private, which its genesis does not say.
func (a *Archive) MarkPrivate(ctx context.Context) error {
	return a.put(ctx, privateName, []byte(privateNote))
}

// CheckPrivateMark reads the mark.
func (a *Archive) CheckPrivateMark(ctx context.Context) error {
	return a.checkNote(ctx, privateName, privateNote)
}

// CheckRootExists fails if the genesis is not listed, or the mark of a private chain. It reads neither, because they may
// be encrypted for earlier recipients.
func (a *Archive) CheckRootExists(ctx context.Context, private bool) error {
	root, err := a.ReadRoot(ctx)
	switch {
	case err != nil:
		return err
	case !root.Genesis:
		return a.Blame(genesisName, bucket.ErrNotFound)
	case private && !root.Private:
		return a.Blame(privateName, bucket.ErrNotFound)
	}
	return nil
}

// WriteRecoveries stores a copy of the trusted records, unless there are none or the copy exists.
func (a *Archive) WriteRecoveries(ctx context.Context) error {
	list := a.cfg.Recoveries
	if list == nil {
		return nil
	}
	copies, err := a.recoveryCopies(ctx)
	if err != nil || slices.Contains(copies, list.Fingerprint()) {
		return err
	}
	return a.put(ctx, recoveryName(list.Fingerprint()), list.MarshalFile())
}

func (a *Archive) recoveryCopies(ctx context.Context) ([]chain.Hash, error) {
	return listed(ctx, a, recoveriesDir, func(name string) (chain.Hash, bool) {
		text, isJSON := strings.CutSuffix(name, ".json")
		fingerprint, ok := parseHash(text)
		return fingerprint, isJSON && ok
	})
}

// WarnOfRecoveries logs a warning for each copy of a record that the user has not named.
func (a *Archive) WarnOfRecoveries(ctx context.Context) error {
	copies, err := a.recoveryCopies(ctx)
	for _, fingerprint := range copies {
		if a.cfg.Recoveries.Find(fingerprint) == nil && !a.passesOver(fingerprint) {
			a.Warn("%s is a copy of a recovery that was not given: if the owners have adopted it, the last blocks "+
				"that are read here may be among those that it gives up", a.Location(recoveryName(fingerprint)))
		}
	}
	return err
}

// copiedRecords reads the copies, and returns their records by fingerprint. It leaves out those of rehearsals, and those of
// unknown records for other recipients: a rehearsal may have stored nothing else.
func (a *Archive) copiedRecords(ctx context.Context) (map[chain.Hash]*recovery.Record, error) {
	fingerprints, err := a.recoveryCopies(ctx)
	if err != nil {
		return nil, err
	}

	copied := map[chain.Hash]*recovery.Record{}
	for _, fingerprint := range fingerprints {
		isUnknown := a.cfg.Recoveries.Find(fingerprint) == nil
		if isUnknown && a.passesOver(fingerprint) {
			continue
		}

		list, err := a.readRecoveries(ctx, fingerprint)
		if isUnknown && (errors.Is(err, ErrNoIdentity) || errors.Is(err, ErrWrongIdentity)) {
			continue
		}
		if err != nil {
			return nil, err
		}
		for _, record := range list.All() {
			copied[record.ID] = record
		}
	}
	return copied, nil
}

// FirstDisputed returns the first height that an unknown branch may replace. Its record may govern lower heights than
// those of the blocks that the archive has of it.
func (a *Archive) FirstDisputed(ctx context.Context, unknown *UnknownBranchError) (uint64, error) {
	copied, err := a.copiedRecords(ctx)
	first := unknown.First
	for id, record := range copied {
		if a.cfg.Recoveries.Find(id) == nil {
			first = min(first, record.Height)
		}
	}
	return first, err
}

// CheckRecoveries reads all copies of records, and checks that one has the record of each branch with blocks.
func (a *Archive) CheckRecoveries(ctx context.Context) error {
	copied, err := a.copiedRecords(ctx)
	if err != nil {
		return err
	}

	for _, b := range slices.Backward(a.branches[1:]) { // a copy is named after its newest record
		first, err := a.firstIn(ctx, b)
		if err != nil {
			return err
		}
		if first != nil && copied[b.id] == nil {
			return a.Blame(recoveryName(b.id), bucket.ErrNotFound)
		}
	}
	return nil
}

func (a *Archive) readRecoveries(ctx context.Context, fingerprint chain.Hash) (*recovery.List, error) {
	name := recoveryName(fingerprint)
	o, err := a.get(ctx, name)
	if err != nil {
		return nil, err
	}

	list, err := recovery.Parse(o.content)
	if err == nil {
		err = list.CheckGenesis(a.cfg.Genesis)
	}
	if err == nil && list.Fingerprint() != fingerprint {
		err = fmt.Errorf("it has the recovery %s", list.Fingerprint())
	}
	if err != nil {
		return nil, a.Blame(name, err)
	}
	return list, nil
}
