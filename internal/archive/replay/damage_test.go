//go:build !race || full

package replay

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/snapshot"
)

// everyKind is an archive that begins with a base and crosses a recovery, so that it has every kind of object.
type everyKind struct {
	reader
	chain   *archivetest.Chain
	objects map[string]string // their names, by kind
}

func newEveryKind(t *testing.T, id string, encrypted bool) everyKind {
	c, b := archivetest.New(t, id).GrowTo(9), archivetest.NewBucket()
	record := c.Recover(archivetest.Recovery{})
	r := reader{t: t, bucket: b, genesis: c.Hash, recoveries: c.GrowTo(12).Recoveries, cfg: Config{MinHeight: 12}}
	objects := map[string]string{"genesis": c.Key("genesis.json"), "recovery": c.Key("recoveries/" + record.ID.String() + ".json")}

	var recipients []age.Recipient
	if encrypted {
		identity := archivetest.Identity(t, "owner")
		r.identities, recipients = []age.Identity{identity}, []age.Recipient{identity.Recipient()}
		objects["private mark"] = c.Key("private")
	}
	w := c.WriteTo(b, recipients...)
	objects["first segment"], objects["middle segment"], objects["last segment"] = w.Segment(6, 7), w.Segment(8, 9), w.Segment(10, 12)
	for kind, dir := range map[string]string{"base": w.Base(6), "state": w.State(8)} {
		for _, part := range []string{"manifest", "genesis.json", "chunk-00000", "chunk-00001"} {
			objects[kind+" "+part] = dir + part
		}
		for name := range b.Objects {
			if strings.HasPrefix(name, dir+"done") {
				objects[kind+" done"] = name
			}
		}
	}

	if len(objects) != len(b.Objects) {
		t.Fatalf("%d kinds are known of the objects %q", len(objects), slices.Sorted(maps.Keys(b.Objects)))
	}
	return everyKind{reader: r, chain: c, objects: objects}
}

func (e everyKind) kinds() []string { return slices.Sorted(maps.Keys(e.objects)) }

// inBothForms runs a test on an encrypted archive and, unless -short is set, on an unencrypted one.
func inBothForms(t *testing.T, test func(t *testing.T, encrypted bool)) {
	t.Parallel()
	for _, encrypted := range []bool{true, false} {
		if encrypted || !testing.Short() {
			t.Run(fmt.Sprint("encrypted=", encrypted), func(t *testing.T) {
				t.Parallel()
				test(t, encrypted)
			})
		}
	}
}

func TestAnIntactArchiveHasNoWarning(t *testing.T) {
	inBothForms(t, func(t *testing.T, encrypted bool) {
		e := newEveryKind(t, "test", encrypted)
		all := e.both().cover(e.chain, 6, 12)
		all.warn("")
		if r := all[0].result; r.Blocks != 6 || r.Transactions != 5 || r.Snapshots != 2 || r.Private != encrypted {
			t.Errorf("verify has counted %+v", r)
		}
	})
}

func TestAMissingObjectIsNamed(t *testing.T) {
	inBothForms(t, func(t *testing.T, encrypted bool) {
		e := newEveryKind(t, "test", encrypted)
		for kind, name := range e.objects {
			o := e.without(name).verify()
			switch kind {
			case "first segment":
				o.fails("the blocks 7 to 7 are missing", e.objects["middle segment"])
			case "middle segment":
				o.fails("the blocks 8 to 9 are missing", e.objects["last segment"])
			case "last segment":
				o.fails("the blocks 10 to 12 are missing")
			case "base done", "state done": // they have no data, and a crash may leave them out
				o.covers(e.chain, 6, 12).warns(path.Dir(name) + "/done")
			default:
				o.blames(name).fails("it is missing")
			}
		}

		bases := e.chain.Key("bases/" + e.genesis.String() + "/")
		e.without(bases).both().fail("the blocks 1 to 5 are missing", "its base in memory/"+bases+" is missing")
	})
}

func TestADamagedObjectIsNamed(t *testing.T) {
	inBothForms(t, func(t *testing.T, encrypted bool) {
		e := newEveryKind(t, "test", encrypted)
		for i, kind := range e.kinds() {
			name := e.objects[kind]
			object := e.bucket.Objects[name]
			damaged := [][]byte{nil, object[:len(object)/2], object[:len(object)-1], slices.Concat(object, []byte{0})}
			if testing.Short() {
				damaged = damaged[i%len(damaged):][:1]
			}
			for _, content := range damaged {
				e.withObject(name, content).verify().blames(name)
			}
		}
	})
}

func TestAnObjectWithAFlippedByteIsNamed(t *testing.T) {
	inBothForms(t, func(t *testing.T, encrypted bool) {
		e := newEveryKind(t, "test", encrypted)
		rapid.Check(t, func(rt *rapid.T) {
			name := e.objects[rapid.SampledFrom(e.kinds()).Draw(rt, "kind")]
			object := slices.Clone(e.bucket.Objects[name])
			object[rapid.IntRange(0, len(object)-1).Draw(rt, "at")] ^= rapid.ByteRange(1, 255).Draw(rt, "bits")

			err := e.withObject(name, object).verify().err
			if fault, ok := errors.AsType[*archive.ObjectError](err); !ok || fault.Location != "memory/"+name {
				rt.Fatalf("want an error of %s, got: %v", name, err)
			}
		})
	})
}

func TestAnObjectInThePlaceOfAnotherIsNamed(t *testing.T) {
	inBothForms(t, func(t *testing.T, encrypted bool) {
		e := newEveryKind(t, "test", encrypted)
		kinds := e.kinds()
		for i, kind := range kinds {
			neighbour := e.objects[kinds[(i+1)%len(kinds)]]
			e.withObject(e.objects[kind], e.bucket.Objects[neighbour]).verify().blames(e.objects[kind])
		}
		for to, from := range map[string]string{"middle segment": "first segment", "state manifest": "base manifest"} {
			e.withObject(e.objects[to], e.bucket.Objects[e.objects[from]]).verify().blames(e.objects[to]).fails("its name says")
		}
	})
}

func TestAnObjectOfAnotherChainIsNamed(t *testing.T) {
	inBothForms(t, func(t *testing.T, encrypted bool) {
		e, other := newEveryKind(t, "test", encrypted), newEveryKind(t, "other", encrypted)
		for kind, name := range e.objects {
			foreign := other.bucket.Objects[other.objects[kind]]
			isAlike := kind == "private mark" || strings.HasSuffix(kind, "done") || strings.HasSuffix(kind, "chunk-00000")
			if !isAlike { // both chains have the same notes, and the same accounts in their first chunk
				e.withObject(name, foreign).verify().blames(name)
			}
		}
	})
}

func TestAWrongIdentityIsNamed(t *testing.T) {
	t.Parallel()
	e := newEveryKind(t, "test", true)
	stranger := archivetest.Identity(t, "stranger")
	for want, identities := range map[error][]age.Identity{archive.ErrNoIdentity: nil, archive.ErrWrongIdentity: {stranger}} {
		r := e.reader
		r.identities = identities
		r.verify().blames(e.objects["genesis"]).fails(want.Error())
		r.restore().blames(e.objects["base manifest"]).fails(want.Error())
	}

	// Each object in turn is one that was written for other recipients.
	others := archivetest.NewBucket()
	w := e.chain.WriteTo(others, stranger.Recipient())
	w.Base(6)
	w.State(8)
	w.Segment(6, 7)
	w.Segment(8, 9)
	w.Segment(10, 12)
	for kind, name := range e.objects {
		if strings.HasSuffix(kind, "done") { // its name depends on the recipients
			others.Objects[name] = others.Objects[e.objects["genesis"]]
		}
		e.withObject(name, others.Objects[name]).verify().blames(name).fails(archive.ErrWrongIdentity.Error())
	}
}

func TestAStrayObjectIsNamedAtEveryLevel(t *testing.T) {
	t.Parallel()
	e := newEveryKind(t, "test", false)
	dirs := map[string]bool{}
	for _, name := range e.objects {
		for i := range name {
			if name[i] == '/' {
				dirs[name[:i+1]] = true
			}
		}
	}
	unknown := chain.Hash{9}.String() + "/"
	for _, top := range []string{"blocks/", "states/", "bases/"} {
		dirs[e.chain.Key(top+unknown)] = true
	}
	dirs[strings.Replace(strings.TrimSuffix(e.objects["state done"], "done"), ".000Z", ".001Z", 1)] = true // unfinished

	all := e.reader
	for dir := range dirs {
		e.withObject(dir+"stray", nil).verify().blames(dir + "stray")
		if !testing.Short() {
			e.withObject(dir+"strays/one", nil).verify().blames(dir + "strays/")
		}
		all = all.withObject(dir+"stray", nil)
	}
	all.restore().covers(e.chain, 6, 12).warns("stray is no part of an archive")

	extra := strings.Replace(e.objects["state chunk-00001"], "chunk-00001", "chunk-00002", 1)
	e.withObject(extra, e.bucket.Objects[e.objects["state chunk-00001"]]).verify().blames(extra)
}

func TestAFalsifiedSegmentIsNamed(t *testing.T) {
	t.Parallel()
	c, _, empty := newWorld(t, 4)
	change := func(falsify func(*chain.Block)) func([]archive.Block) {
		return func(blocks []archive.Block) {
			b, err := chain.DecodeBlock(slices.Clone(blocks[1].Raw), chain.MaxBlockBytes)
			must(t, err)
			falsify(b)
			blocks[1].Raw, blocks[1].Hash = chain.Encode(b), b.Header.Hash()
		}
	}

	for _, falsify := range []func([]archive.Block){
		change(func(b *chain.Block) { b.Txs[0][len(b.Txs[0])-1]++ }),
		change(func(b *chain.Block) { b.Txs, b.Header.TxRoot = nil, chain.MerkleRoot(nil) }), // with a name that fits
		change(func(b *chain.Block) { b.Signature[0]++ }),
		change(func(b *chain.Block) { b.Certificate.Signatures[0][0]++ }),
		func(blocks []archive.Block) { blocks[1].Certificate[len(blocks[1].Certificate)-9]++ },
		func(blocks []archive.Block) { blocks[1].Certificate = blocks[0].Certificate },
		func(blocks []archive.Block) { blocks[1].Certificate = nil },
	} {
		r := empty.without()
		w := c.WriteTo(r.bucket)
		w.Segment(1, 2)
		falsified := w.Segment(3, 4, falsify)
		r.both().blame(falsified)

		w.Segment(1, 4) // which comes first, so that the falsified blocks are only compared
		r.verify().blames(falsified)
		r.restore().covers(c, 1, 4).warns(falsified)
	}
}

func TestAFalsifiedSnapshotIsNamed(t *testing.T) {
	t.Parallel()
	c, w, blocks := newWorld(t, 9)
	w.Segment(8, 9)
	other := c.State(7)

	for name, falsify := range map[string]func(*archivetest.State){
		"a value":            func(s *archivetest.State) { s.Chunks[1] = append(slices.Clone(s.Chunks[1][:len(s.Chunks[1])-1]), 0xfe) },
		"an older state":     func(s *archivetest.State) { s.Chunks = other.Chunks },
		"a chunk less":       func(s *archivetest.State) { s.Chunks = s.Chunks[:1] },
		"chunks in disorder": func(s *archivetest.State) { slices.Reverse(s.Chunks) },
		"the seed":           func(s *archivetest.State) { s.Seed[0]++ },
		"the certificate":    func(s *archivetest.State) { s.Certificate = other.Certificate },
		"the validators":     func(s *archivetest.State) { s.Set = c.State(1).Set },
		"the height":         func(s *archivetest.State) { s.Height++ },
		"a step less":        func(s *archivetest.State) { s.Proof = s.Proof[1:] },
		"another proof":      func(s *archivetest.State) { s.Proof = other.Proof },
		"a step's signature": func(s *archivetest.State) { s.Proof[0].Certificate[len(s.Proof[0].Certificate)-9]++ },
		"a recovery":         func(s *archivetest.State) { s.Recovery[0]++ },
	} {
		t.Run(name, func(t *testing.T) {
			r := blocks.without()
			r.t = t
			manifest := c.WriteTo(r.bucket).Base(8, falsify) + "manifest"
			r.both().blame(manifest)
		})
	}
}

func TestAManifestWithAWrongSizeIsNamed(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 3)
	base := w.Base(3)
	described := c.State(3).Described()
	manifest, _ := snapshot.DecodeManifest(described.Manifest)
	manifest.Bytes++
	described.Manifest = chain.Encode(manifest)

	state, err := w.Archive.CheckState(c.Genesis, described)
	must(t, err)
	state.Base = true
	must(t, w.Archive.CompleteSnapshot(t.Context(), state))
	r.both().blame(base + "manifest")
}
