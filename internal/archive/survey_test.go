package archive_test

import (
	"reflect"
	"testing"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
)

func TestASurveyDescribesEveryChainAndBranch(t *testing.T) {
	t.Parallel()
	b, old := archivetest.NewBucket(), archivetest.New(t, "test").GrowTo(10)
	w := old.WriteTo(b, archivetest.Identity(t, "owner").Recipient())
	w.Segment(1, 6)
	last := w.Segment(7, 10)
	w.Segment(8, 9)
	w.State(6)
	b.Remove(w.State(9) + "manifest")
	recovered := recoveredAfter(t, 8, archivetest.Recovery{})
	recovered.WriteTo(b).Base(9)
	archivetest.New(t, "other").WriteTo(b)
	b.Objects["notes.txt"] = nil

	all, err := archive.Survey(t.Context(), b)
	must(t, err)
	if len(all.Chains) != 2 {
		t.Errorf("want two chains, got %+v", all)
	}

	one, err := archive.SurveyChain(t.Context(), b, old.Hash)
	must(t, err)
	want := []progress.Chain{{GenesisHash: old.Hash, Branches: []progress.Branch{
		{ID: old.Hash, FirstHeight: 1, Height: 10, Hash: old.BlockHash(10), SnapshotHeight: 6, WrittenAt: b.Modified[last].UTC()},
		{ID: recovered.Recoveries.Fingerprint(), SnapshotHeight: 9},
	}}}
	if !reflect.DeepEqual(one.Chains, want) {
		t.Errorf("want %+v, got %+v", want, one.Chains)
	}
}

func TestASurveyOfAnOldChainNeedsFewListings(t *testing.T) {
	t.Parallel()
	b, genesis := archivetest.NewBucket(), chain.Hash{1}
	for prefix := range uint64(500) {
		s := archive.Segment{Branch: genesis, First: prefix*archive.HeightsPerPrefix + 1, Last: (prefix+1)*archive.HeightsPerPrefix - 1}
		snapshot := archive.Snapshot{Branch: genesis, Height: s.Last}
		b.Objects[genesis.String()+"/"+s.Name()] = nil
		b.Objects[genesis.String()+"/"+snapshot.ManifestName()] = nil
	}

	survey, err := archive.Survey(t.Context(), b)
	must(t, err)
	if got := survey.Chains[0].Branches[0]; got.Height != 500*archive.HeightsPerPrefix-1 || b.Listings > 12 {
		t.Errorf("got %+v after %d listings", got, b.Listings)
	}
}
