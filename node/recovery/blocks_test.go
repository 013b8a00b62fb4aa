package recovery_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

func TestTheHeightsThatARecordAffects(t *testing.T) {
	t.Parallel()
	plain := keeping(0, 1)
	carrier := plain.carryingBlock(blockX)
	skipping := plain.with(func(r *chain.Recovery) { r.AcceptLoss, r.EmptyUntil = true, 12 })

	for name, c := range map[string]struct {
		records                 []draft
		governed, opened, empty []uint64
	}{
		"no record":        {},
		"no carried block": {[]draft{plain}, []uint64{10}, []uint64{10}, []uint64{10}},
		"a carried block":  {[]draft{carrier}, []uint64{10, 11}, []uint64{11}, []uint64{11}},
		"an accepted loss": {[]draft{skipping}, []uint64{10}, []uint64{10}, []uint64{10, 11, 12}},
		"a replaced one":   {[]draft{skipping, carrier.replacing(skipping)}, []uint64{10, 11}, []uint64{11}, []uint64{11}},
		"a followed one":   {[]draft{plain, carrier.following(plain)}, []uint64{10, 11}, []uint64{10, 11}, []uint64{10, 11}},
	} {
		list := listOf(t, c.records...)
		for height := uint64(8); height < 15; height++ {
			got := [3]bool{list.Governing(height) != nil, list.Opening(height) != nil, list.MustBeEmpty(height)}
			want := [3]bool{slices.Contains(c.governed, height), slices.Contains(c.opened, height), slices.Contains(c.empty, height)}
			if got != want {
				t.Errorf("%s: height %d is governed, opened, empty: %v, want %v", name, height, got, want)
			}
		}
	}
}

func TestTheLastRecordOfAHeightOpensItsBlock(t *testing.T) {
	t.Parallel()
	first := keeping(0, 1, 2).carryingBlock(blockX)
	list := listOf(t, first, keeping(0, 1).at(haltedAt+1, blockX).following(first))
	scheduled, members := setOf(t, everyone...), setOf(t, 0, 1).Hash()

	if list.SetAt(haltedAt, scheduled) != scheduled {
		t.Error("the carried block names another set than before")
	}
	if list.SetAt(haltedAt+1, scheduled).Hash() != members {
		t.Error("the record's block does not name the newest members")
	}
	if list.NextSet(&chain.Header{Height: haltedAt, NextSet: scheduled.Hash()}) != members {
		t.Error("the next set of the carried block still counts")
	}
	if list.Pending(haltedAt) != list.Newest() || list.Pending(haltedAt+1) != nil {
		t.Error("the record is not pending exactly until its block")
	}
}

func TestWhichCertificatesCountAcrossARecovery(t *testing.T) {
	t.Parallel()
	const T, B = haltedAt, haltedAt + 1
	members := []int{1, 2, 4, 5}
	replaced := keeping(members...).carryingBlock(blockX)
	record := replaced.replacing(replaced)
	list := listOf(t, replaced, record)
	id, old := record.Fingerprint(), replaced.Fingerprint()

	for name, c := range map[string]struct {
		vote     ballot
		set, who []int
		valid    bool
	}{
		"the parent":                          {precommit(genesisHash, T-1, lastFinal), everyone, everyone, true},
		"another parent":                      {precommit(genesisHash, T-1, blockY), everyone, everyone, false},
		"the parent under the record":         {precommit(id, T-1, lastFinal), everyone, members, false},
		"the carried block by the halted set": {precommit(genesisHash, T, blockX), everyone, everyone, true},
		"another block by the halted set":     {precommit(genesisHash, T, blockY), everyone, everyone, false},
		"the carried block by three members":  {precommit(id, T, blockX), everyone, members[1:], true},
		"the carried block by two members":    {precommit(id, T, blockX), everyone, members[2:], false},
		"the carried block with a stranger":   {precommit(id, T, blockX), everyone, everyone, false},
		"the carried block without a record":  {precommit(genesisHash, T, blockX), everyone, members, false},
		"the carried block, replaced record":  {precommit(old, T, blockX), everyone, members, false},
		"the carried block by prevotes":       {prevote(id, T, 7, blockX), everyone, members, false},
		"another block by the members":        {precommit(id, T, blockY), everyone, members, false},
		"the record's block":                  {precommit(id, B, blockY), members, members, true},
		"the record's block without a record": {precommit(genesisHash, B, blockY), members, members, false},
		"the record's block, replaced record": {precommit(old, B, blockY), members, members, false},
		"the record's block of another set":   {precommit(id, B, blockY), []int{1}, []int{1}, false},
		"the halted chain's next block":       {precommit(genesisHash, B, blockY), everyone, everyone, false},
		"a later block":                       {precommit(genesisHash, B+1, blockY), members, members, true},
		"a later block under the record":      {precommit(id, B+1, blockY), members, members, false},
	} {
		certificate := c.vote.certifiedBy(c.set, c.who...)
		certifier, err := list.Certifier(setOf(t, c.set...), genesisHash, c.vote.Height, c.vote.BlockHash, certificate, nil)
		if (err == nil) != c.valid {
			t.Errorf("%s: got %v, want valid: %t", name, err, c.valid)
		}
		if wantsRecord := c.valid && c.vote.domain == id; (certifier == list.Newest()) != wantsRecord {
			t.Errorf("%s: the certifier is %v", name, certifier)
		}
	}

	wantCause(t, list.VerifyCertificate(setOf(t, everyone...), genesisHash, T, blockX, nil, nil), "missing")
}
