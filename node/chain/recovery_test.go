package chain

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func sampleMember(n byte, stake uint64) RecoveryValidator {
	keys := ValidatorKeys{Consensus: PublicKey(fill(0xc0 + n)), VRF: PublicKey(fill(0xf0 + n)), Peer: PublicKey(fill(0xb0 + n))}
	return RecoveryValidator{Address: Address(fill(0xa0 + n)), Keys: keys, Stake: stake}
}

// sampleRecovery keeps two survivors, and carries block 41.
func sampleRecovery() *Recovery {
	return &Recovery{
		Genesis: fill(0x9e), Previous: fill(0x01), Replaces: []Hash{fill(0x02), fill(0x03)},
		Height: 41, Parent: fill(0xba), Carried: sampleCertificate(), Round: 3, EmptyUntil: 42,
		Members: []RecoveryValidator{sampleMember(1, 100), sampleMember(3, 300)},
		Removed: []RecoveryValidator{sampleMember(2, 200), sampleMember(4, 400)},
		Reason:  "Zürich is lost",
	}
}

// sampleSuccession replaces two validators by heirs.
func sampleSuccession() *Recovery {
	return &Recovery{
		Genesis: fill(0x9e), Height: 41, Parent: fill(0xba), Round: 2, AcceptLoss: true, EmptyUntil: 1041,
		Members: []RecoveryValidator{sampleMember(1, 100), sampleMember(3, 100)},
		Removed: []RecoveryValidator{sampleMember(2, 100), sampleMember(4, 100)},
		Heirs: []Heir{
			{Address: Address(fill(0xa1)), Lost: Address(fill(0xa4)), Stakers: Addresses{Address(fill(0x51)), Address(fill(0x52))}},
			{Address: Address(fill(0xa3)), Lost: Address(fill(0xa2))},
		},
		Reason: "all is lost",
	}
}

func recoverySamples() []sample {
	read := func(b []byte) (any, error) { return DecodeRecovery(b) }
	readAddresses := func(b []byte) (any, error) {
		list := new(Addresses)
		return list, list.UnmarshalCBOR(b)
	}
	return []sample{
		{"survivors", sampleRecovery(), read},
		{"heirs", sampleSuccession(), read},
		{"Addresses", &sampleSuccession().Heirs[0].Stakers, readAddresses},
	}
}

func TestEncodingsAndFingerprintsOfRecoveriesAreWhatTheyEverWere(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	for _, s := range recoverySamples() {
		fmt.Fprintf(&b, "%s %x\n", s.name, Encode(s.value))
		if r, ok := s.value.(*Recovery); ok {
			fmt.Fprintf(&b, "%s-fingerprint %s\n", s.name, r.Fingerprint())
		}
	}
	golden(t, "recovery.txt", b.String())
}

// recoveryRule changes a valid record. The error must then contain want; if that is empty, the record must stay valid.
type recoveryRule struct {
	name   string
	change func(*Recovery)
	want   string
}

func checkRecoveryRules(t *testing.T, valid func() *Recovery, rules []recoveryRule) {
	t.Helper()
	for _, rule := range rules {
		t.Run(rule.name, func(t *testing.T) {
			t.Parallel()
			r := valid()
			rule.change(r)
			checked := r.Check()
			_, decoded := DecodeRecovery(Encode(r))

			if rule.want != "" {
				if decoded == nil || checked == nil || !strings.Contains(checked.Error(), rule.want) {
					t.Errorf("checking gives %v and decoding %v, want an error with %q", checked, decoded, rule.want)
				}
				return
			}
			if err := errors.Join(checked, decoded); err != nil {
				t.Error(err)
			}
		})
	}
}

func ascendingHashes(n int) []Hash {
	hashes := make([]Hash, n)
	for i := range hashes {
		hashes[i] = Hash{byte(i >> 8), byte(i)}
	}
	return hashes
}

// Package node/recovery tests the rules that need a validator set or a usable key.
func TestARecoveryRecordIsMalformedUnlessItObeysEveryRule(t *testing.T) {
	t.Parallel()
	at := func(height uint64) func(*Recovery) {
		return func(r *Recovery) { r.Height, r.Carried.Height, r.EmptyUntil = height, height, height+1 }
	}
	const (
		height   = "does not follow a final block"
		round    = "its first round"
		empty    = "its last empty block"
		prevotes = "its prevotes"
		order    = "validators are not in ascending order"
		replaced = "replaced records"
		reason   = "its reason"
	)

	checkRecoveryRules(t, sampleRecovery, []recoveryRule{
		{"height 1", at(1), height},
		{"height 2", at(2), ""},
		{"the last height", at(1<<47 - 1), ""},
		{"height 2^47", at(1 << 47), height},
		{"no parent", func(r *Recovery) { r.Parent = Hash{} }, height},
		{"round 1", func(r *Recovery) { r.Round, r.Carried.Round = 1, 0 }, "first round 1 is not"},
		{"round 2", func(r *Recovery) { r.Round = 2 }, ""},
		{"round 4096", func(r *Recovery) { r.Round = 4096 }, ""},
		{"round 4097", func(r *Recovery) { r.Round = 4097 }, round},

		{"empty until the carried block", func(r *Recovery) { r.EmptyUntil = 41 }, empty},
		{"empty until its own block", func(r *Recovery) { r.Carried, r.EmptyUntil = nil, 41 }, ""},
		{"a skip without loss", func(r *Recovery) { r.EmptyUntil = 43 }, empty},
		{"loss without a skip", func(r *Recovery) { r.AcceptLoss = true }, ""},
		{"loss and a block that is not empty", func(r *Recovery) { r.AcceptLoss, r.EmptyUntil = true, 41 }, empty},
		{"the longest skip", func(r *Recovery) { r.AcceptLoss, r.EmptyUntil = true, 10_000_042 }, ""},
		{"a longer skip", func(r *Recovery) { r.AcceptLoss, r.EmptyUntil = true, 10_000_043 }, empty},

		{"prevotes of another height", func(r *Recovery) { r.Carried.Height++ }, prevotes},
		{"prevotes for nil", func(r *Recovery) { r.Carried.BlockHash = Hash{} }, prevotes},
		{"prevotes of the round before", func(r *Recovery) { r.Carried.Round = 2 }, ""},
		{"prevotes of its first round", func(r *Recovery) { r.Carried.Round = 3 }, prevotes},

		{"no members", func(r *Recovery) { r.Members = nil }, "no members"},
		{"nobody removed", func(r *Recovery) { r.Removed = nil }, ""},
		{"members out of order", func(r *Recovery) { slices.Reverse(r.Members) }, order},
		{"a member twice", func(r *Recovery) { r.Members[1] = r.Members[0] }, order},
		{"removed out of order", func(r *Recovery) { slices.Reverse(r.Removed) }, order},
		{"removed twice", func(r *Recovery) { r.Removed[1] = r.Removed[0] }, order},
		{"a removed member", func(r *Recovery) { r.Removed[1] = r.Members[1] }, "both a member and removed"},

		{"24 replaced", func(r *Recovery) { r.Replaces = ascendingHashes(24) }, ""},
		{"25 replaced", func(r *Recovery) { r.Replaces = ascendingHashes(25) }, replaced},
		{"replaced out of order", func(r *Recovery) { slices.Reverse(r.Replaces) }, replaced},
		{"replaced twice", func(r *Recovery) { r.Replaces[1] = r.Replaces[0] }, replaced},

		{"no reason", func(r *Recovery) { r.Reason = "" }, reason},
		{"a reason of 1 byte", func(r *Recovery) { r.Reason = "x" }, ""},
		{"a reason of 500 bytes", func(r *Recovery) { r.Reason = strings.Repeat("ü", 250) }, ""},
		{"a reason of 501 bytes", func(r *Recovery) { r.Reason = strings.Repeat("ü", 250) + "x" }, reason},
		{"a reason in Latin-1", func(r *Recovery) { r.Reason = "Z\xfcrich" }, reason},
		{"a reason of two lines", func(r *Recovery) { r.Reason = "a\nb" }, reason},
		{"a reason with an escape", func(r *Recovery) { r.Reason = "\x1b[2J" }, reason},
		{"a reason with a C1 control", func(r *Recovery) { r.Reason = "\u009b2J" }, reason},
	})
}

func TestHeirsAreMalformedUnlessTheyObeyEveryRule(t *testing.T) {
	t.Parallel()
	withStakers := func(n int) func(*Recovery) {
		return func(r *Recovery) {
			for _, staker := range ascendingHashes(n) {
				r.Heirs[1].Stakers = append(r.Heirs[1].Stakers, Address(staker))
			}
		}
	}
	const (
		survivors = "only if none survives"
		members   = "heirs are not its members"
		place     = "the place of one removed validator"
		stakers   = "the stakers of"
		roles     = "in two roles"
	)

	checkRecoveryRules(t, sampleSuccession, []recoveryRule{
		{"a removed validator without an heir", func(r *Recovery) { r.Members, r.Heirs = r.Members[:1], r.Heirs[:1] }, ""},
		{"a survivor", func(r *Recovery) { r.Heirs = r.Heirs[:1] }, survivors},
		{"more heirs than members", func(r *Recovery) { r.Members = r.Members[:1] }, survivors},
		{"no loss", func(r *Recovery) { r.AcceptLoss, r.EmptyUntil = false, 41 }, survivors},
		{"a carried block", func(r *Recovery) { r.Carried = sampleCertificate() }, survivors},
		{"an heir that is no member", func(r *Recovery) { r.Heirs[1].Address[0]++ }, members},
		{"heirs out of order", func(r *Recovery) { slices.Reverse(r.Heirs) }, members},
		{"lost and not removed", func(r *Recovery) { r.Heirs[0].Lost[0]++ }, place},
		{"two heirs of one", func(r *Recovery) { r.Heirs[0].Lost = r.Heirs[1].Lost }, place},
		{"another stake", func(r *Recovery) { r.Members[0].Stake++ }, place},
		{"stakers out of order", func(r *Recovery) { slices.Reverse(r.Heirs[0].Stakers) }, stakers},
		{"a staker twice", func(r *Recovery) { r.Heirs[0].Stakers[1] = r.Heirs[0].Stakers[0] }, stakers},
		{"one key twice", func(r *Recovery) { r.Members[0].Keys.VRF = r.Members[0].Keys.Peer }, roles},
		{"the address as a key", func(r *Recovery) { r.Members[1].Keys.Consensus = PublicKey(r.Members[1].Address) }, roles},
		{"16,000 stakers", withStakers(16_000), ""},
		{"512 KiB of stakers", withStakers(16_384), "at most 524288"},
	})
}

func TestAddressesAreNeitherFilledNorCut(t *testing.T) {
	t.Parallel()
	for n := range 100 {
		var list Addresses
		err := list.UnmarshalCBOR(Encode(make([]byte, n)))
		if (err == nil) != (n%32 == 0) || err == nil && len(list) != n/32 {
			t.Errorf("%d bytes give %d addresses (%v)", n, len(list), err)
		}
	}
}

func TestARecoveryRecordAboveItsCapIsNotRead(t *testing.T) {
	t.Parallel()
	for size, tooLarge := range map[int]bool{MaxRecoveryBytes: false, MaxRecoveryBytes + 1: true} {
		if _, err := DecodeRecovery(make([]byte, size)); errors.Is(err, ErrTooLarge) != tooLarge {
			t.Errorf("%d bytes: %v", size, err)
		}
	}
}

func TestABlockHasARecoveryOnlyIfThatIsItsOnlyEvidence(t *testing.T) {
	t.Parallel()
	record, offence := Encode(sampleRecovery()), Encode(sampleEvidence())
	if r := (&Block{Evidence: [][]byte{record}}).Recovery(); r == nil || !bytes.Equal(Encode(r), record) {
		t.Errorf("the record is read as %+v", r)
	}
	for name, evidence := range map[string][][]byte{
		"nothing": nil, "an offence": {offence}, "both": {record, offence}, "half a record": {record[:len(record)/2]},
	} {
		if r := (&Block{Evidence: evidence}).Recovery(); r != nil {
			t.Errorf("%s is read as %+v", name, r)
		}
	}
	if _, err := DecodeEvidence(record); err == nil {
		t.Error("a record is read as an offence")
	}
}
