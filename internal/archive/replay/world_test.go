package replay

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

var must = require.NoError

// reader is a user of an archive. Its methods return changed copies.
type reader struct {
	t          *testing.T
	bucket     *archivetest.Bucket
	genesis    chain.Hash
	recoveries *recovery.List
	identities []age.Identity
	cfg        Config
}

// newWorld returns a chain, the writer of its unencrypted archive, and a reader of that.
func newWorld(t *testing.T, height uint64) (*archivetest.Chain, *archivetest.Writer, reader) {
	t.Helper()
	c, b := archivetest.New(t, "test").GrowTo(height), archivetest.NewBucket()
	return c, c.WriteTo(b), reader{t: t, bucket: b, genesis: c.Hash}
}

func (r reader) with(cfg Config) reader {
	r.cfg = cfg
	return r
}

func (r reader) trusting(list *recovery.List) reader {
	r.recoveries = list
	return r
}

// without deletes objects or directories.
func (r reader) without(prefixes ...string) reader {
	r.bucket = r.bucket.Clone()
	for _, prefix := range prefixes {
		r.bucket.Remove(prefix)
	}
	return r
}

func (r reader) withObject(name string, content []byte) reader {
	r.bucket = r.bucket.Clone()
	r.bucket.Objects[name] = content
	return r
}

func (r reader) withDamaged(name string) reader {
	return r.withObject(name, r.bucket.Objects[name][1:])
}

// outcome is what a replay has returned and logged.
type outcome struct {
	t        *testing.T
	result   *Result
	err      error
	warnings string
}

func (r reader) verify() outcome  { return r.run(r.t.Context(), true, Verify) }
func (r reader) restore() outcome { return r.run(r.t.Context(), false, Restore) }

// both runs verify and restore, which must agree.
func (r reader) both() outcomes { return outcomes{r.verify(), r.restore()} }

func (r reader) run(ctx context.Context, strict bool, replay func(context.Context, Config, string) (*Result, error)) outcome {
	var log bytes.Buffer
	a, err := archive.New(archive.Config{
		Bucket: r.bucket, Genesis: r.genesis, Recoveries: r.recoveries, Keys: archive.Keys{Identities: r.identities},
		Strict: strict, Log: slog.New(slog.NewTextHandler(&log, nil)),
	})
	must(r.t, err)

	r.cfg.Archive = a
	result, err := replay(ctx, r.cfg, filepath.Join(r.t.TempDir(), "db"))
	return outcome{t: r.t, result: result, err: err, warnings: log.String()}
}

// covers fails unless the replay has begun at a height, and ended with a block of a chain.
func (o outcome) covers(c *archivetest.Chain, first, last uint64) outcome {
	o.t.Helper()
	if o.err != nil {
		o.t.Fatalf("want the blocks %d to %d, got: %v", first, last, o.err)
	}
	if r := o.result; r.FirstHeight != first || r.Height != last || r.Hash != c.BlockHash(last) {
		o.t.Errorf("want the blocks %d to %d of this chain, got %d to %d, ending in %s", first, last, r.FirstHeight, r.Height, r.Hash)
	}
	return o
}

// warns fails unless the warnings have a text. "" means that there is none.
func (o outcome) warns(text string) {
	o.t.Helper()
	if !strings.Contains(o.warnings, text) || text == "" && o.warnings != "" {
		o.t.Errorf("want a warning with %q, got: %s", text, o.warnings)
	}
}

func (o outcome) fails(texts ...string) outcome {
	o.t.Helper()
	for _, text := range texts {
		if o.err == nil || !strings.Contains(o.err.Error(), text) {
			o.t.Errorf("want an error with %q, got: %v", text, o.err)
		}
	}
	return o
}

// blames fails unless the error is the fault of one object.
func (o outcome) blames(name string) outcome {
	o.t.Helper()
	if fault, ok := errors.AsType[*archive.ObjectError](o.err); !ok || fault.Location != "memory/"+name {
		o.t.Errorf("want an error of %s, got: %v", name, o.err)
	}
	return o
}

type outcomes [2]outcome

func (all outcomes) cover(c *archivetest.Chain, first, last uint64) outcomes {
	all[0].t.Helper()
	return outcomes{all[0].covers(c, first, last), all[1].covers(c, first, last)}
}

func (all outcomes) warn(text string) {
	all[0].t.Helper()
	all[0].warns(text)
	all[1].warns(text)
}

func (all outcomes) fail(texts ...string) {
	all[0].t.Helper()
	all[0].fails(texts...)
	all[1].fails(texts...)
}

func (all outcomes) blame(name string) {
	all[0].t.Helper()
	all[0].blames(name)
	all[1].blames(name)
}

func since(height uint64) Config { return Config{Since: Point{Height: height}} }
func until(height uint64) Config { return Config{Until: Point{Height: height}} }
