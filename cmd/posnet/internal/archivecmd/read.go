package archivecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"regexp"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/internal/archive/replay"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/statement"
	"github.com/posnet/posnet/pkg/program/flagvalue"
)

// readOptions are the flags that verify and restore share. Balances has some of them.
type readOptions struct {
	location
	identities []string
	since      string
	until      string
	before     string
	minHeight  uint64
	trustHash  string
	output     string
	zone       *time.Location // in which a date begins; nil is UTC
}

func (o *readOptions) addFlags(cmd *cobra.Command, defaultStart string) {
	o.addStartFlags(cmd, defaultStart)
	cli.AddOutputFlag(cmd, &o.output)

	f := cmd.Flags()
	f.StringVar(&o.until, "until", "", "end with the first block that reaches a `point`: a time or a height (default: the last block)")
	f.StringVar(&o.before, "before", "", "end with the last block before a `point`: a time or a height")
	f.Uint64Var(&o.minHeight, "min-height", 0,
		"fail unless the archive reaches this `height`; nothing else shows that its end is missing")
	flagvalue.RefuseEmpty(f.Lookup("until"), "end at the last block")
	flagvalue.RefuseEmpty(f.Lookup("before"), "end at the last block")
}

// addStartFlags declares the flags that say which archive is read, where the replay begins, and what it trusts.
func (o *readOptions) addStartFlags(cmd *cobra.Command, defaultStart string) {
	o.location.addFlags(cmd)

	f := cmd.Flags()
	addIdentityFlag(cmd, &o.identities)
	o.ignored.addFlag(cmd)
	f.StringVar(&o.since, "since", "", "begin at the newest snapshot before a `point`: a time such as 2026-12-24 or "+
		"2026-12-24T18:00:00Z, a height, or latest (default: "+defaultStart+")")
	f.StringVar(&o.trustHash, "trust-hash", "", "`hash` of a block that must be among those read; a snapshot without a proof needs one")
	flagvalue.RefuseEmpty(f.Lookup("since"), "begin at "+defaultStart)
	flagvalue.RefuseEmpty(f.Lookup("trust-hash"), "trust only the genesis hash")
}

// replayConfig reports progress and warnings to a meter.
func (o *readOptions) replayConfig(url string, strict bool, m *meter) (cfg replay.Config, err error) {
	cfg = replay.Config{MinHeight: o.minHeight, OnProgress: m.show}
	if err := o.parseRange(&cfg); err != nil {
		return cfg, err
	}
	o.warnOfHeightsLikeDates(slog.New(m))
	if o.trustHash != "" {
		if err := cfg.TrustHash.UnmarshalText([]byte(o.trustHash)); err != nil {
			return cfg, fmt.Errorf("--trust-hash: %w", err)
		}
	}

	cfg.Archive, err = o.open(url, strict, m)
	return cfg, err
}

// open returns the archive at a URL, which reports its warnings to a meter.
func (o *readOptions) open(url string, strict bool, m *meter) (*archive.Archive, error) {
	settings, err := o.config(url, bucket.Options{}, slog.New(m))
	if err != nil {
		return nil, err
	}
	settings.Strict = strict
	return openToRead(settings, o.identities)
}

func (o *readOptions) parseRange(cfg *replay.Config) (err error) {
	cfg.Since = replay.Latest
	if o.since != "latest" {
		cfg.Since, err = o.parsePoint(o.since)
	}
	if err != nil {
		return fmt.Errorf("--since: %w", err)
	}
	cfg.Until, err = o.parsePoint(o.until)
	if err != nil {
		return fmt.Errorf("--until: %w", err)
	}
	cfg.Before, err = o.parsePoint(o.before)
	if err != nil {
		return fmt.Errorf("--before: %w", err)
	}
	return checkRange(cfg)
}

// likeDate matches a number that may be meant as a year, a month or a day, such as 2027, 202701 or 20270101.
var likeDate = regexp.MustCompile(`^20[2-9]\d((0[1-9]|1[0-2])([0-2]\d|3[01])?)?$`)

func (o *readOptions) warnOfHeightsLikeDates(log *slog.Logger) {
	for _, point := range []string{o.since, o.until, o.before} {
		if likeDate.MatchString(point) {
			log.Warn(fmt.Sprintf("%s is read as the height of a block; write a date like %s-01-01", point, point[:4]))
		}
	}
}

func checkRange(cfg *replay.Config) error {
	since, end, flag := cfg.Since, cfg.Until, "--until"
	if !cfg.Before.IsZero() {
		end, flag = cfg.Before, "--before"
	}

	heightsReversed := since != replay.Latest && end.Height > 0 && since.Height > end.Height
	timesReversed := !end.Time.IsZero() && since.Time.After(end.Time)
	switch {
	case !cfg.Until.IsZero() && !cfg.Before.IsZero():
		return errors.New("give --until or --before, not both")
	case cfg.Before.Height == 1:
		return errors.New("--before: no block is before block 1")
	case heightsReversed || timesReversed:
		return errors.New("--since is after " + flag)
	case cfg.Until.Height > 0 && cfg.MinHeight > cfg.Until.Height:
		return errors.New("--min-height is above --until")
	case cfg.Before.Height > 0 && cfg.MinHeight >= cfg.Before.Height:
		return errors.New("--min-height is not below --before")
	}
	return nil
}

// parsePoint reads a height, a time, or a day. "" is no point.
func (o *readOptions) parsePoint(text string) (replay.Point, error) {
	if text == "" {
		return replay.Point{}, nil
	}
	if height, err := strconv.ParseUint(text, 10, 63); err == nil && height > 0 {
		return replay.Point{Height: height}, nil
	}
	if day, err := time.Parse(time.DateOnly, text); err == nil && !day.IsZero() {
		return replay.Point{Time: statement.StartOfDay(day, cmp.Or(o.zone, time.UTC))}, nil
	}
	if t, err := time.Parse(time.RFC3339, text); err == nil && !t.IsZero() {
		return replay.Point{Time: t}, nil
	}
	return replay.Point{}, fmt.Errorf("%q is neither a height from 1, nor a time like 2026-12-24 or 2026-12-24T18:00:00Z", text)
}

// adviseReader is advise for a command that a signal ends before it has a result.
func (o *readOptions) adviseReader(err error) error {
	switch {
	case errors.Is(err, context.Canceled):
		return errors.New("interrupted")
	case errors.Is(err, replay.ErrEndsEarly) && o.before != "":
		return fmt.Errorf("%w; leave out --before to end with the last stored block", err)
	case errors.Is(err, archive.ErrWrongIdentity) && o.before != "":
		return fmt.Errorf("%w: add the file of the key that was in use at that time, with --identity", err)
	case errors.Is(err, archive.ErrWrongIdentity) && o.since == "latest":
		return fmt.Errorf("%w: add the right file with --identity; a new recipient must wait for its first snapshot, "+
			"which the writer stores after the next block", err)
	}
	return advise(err)
}

// summary is the answer of verify, and most of that of restore.
type summary struct {
	ChainID      string     `json:"chainID"`
	GenesisHash  chain.Hash `json:"genesisHash"`
	Private      bool       `json:"private"`
	Recovery     chain.Hash `json:"recovery,omitzero"` // fingerprint of --recovery
	FirstHeight  uint64     `json:"firstHeight"`
	Height       uint64     `json:"height"`
	Hash         chain.Hash `json:"hash"`
	Time         time.Time  `json:"time"`
	Blocks       uint64     `json:"blocks"` // executed
	Transactions uint64     `json:"transactions"`
	Snapshots    int        `json:"snapshots"`
	Seconds      float64    `json:"seconds"`

	Abandoned *abandonment `json:"abandoned,omitempty"` // nil unless the last block is on an abandoned branch
	LeftOut   *heights     `json:"leftOut,omitempty"`   // the later blocks of the archive; nil unless --before has left some out
}

// heights is a range of blocks.
type heights struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// abandonment names the recovery that has replaced blocks which were read.
type abandonment struct {
	Recovery    chain.Hash `json:"recovery"`
	FirstHeight uint64     `json:"firstHeight"`
}

func summarise(a *archive.Archive, r *replay.Result, took time.Duration) summary {
	s := summary{
		ChainID: r.Genesis.ChainID, GenesisHash: a.GenesisHash(), Private: r.Private, Recovery: a.Recoveries().Fingerprint(),
		FirstHeight: r.FirstHeight, Height: r.Height, Hash: r.Hash, Time: r.Time,
		Blocks: r.Blocks, Transactions: r.Transactions, Snapshots: r.Snapshots, Seconds: took.Round(time.Millisecond).Seconds(),
	}
	if r.Abandoned != nil {
		s.Abandoned = &abandonment{Recovery: r.Abandoned.Fingerprint, FirstHeight: r.Abandoned.First}
	}
	if r.LeftOut > 0 {
		s.LeftOut = &heights{First: r.Height + 1, Last: r.Height + r.LeftOut}
	}
	return s
}

func showSummary(w io.Writer, s summary) {
	start := "the genesis"
	if s.Blocks < s.Height {
		start = fmt.Sprintf("the snapshot of block %d; earlier blocks were not read", s.FirstHeight)
	}

	cli.Row(w, "chain", s.ChainID)
	cli.Row(w, "from", start)
	cli.Row(w, "to", fmt.Sprintf("block %d of %s", s.Height, cli.Time(s.Time)))
	cli.Row(w, "its hash", s.Hash)
	if s.LeftOut != nil {
		cli.Row(w, "left out", fmt.Sprintf("the stored blocks %d to %d", s.LeftOut.First, s.LeftOut.Last))
	}
	if !s.Recovery.IsZero() {
		cli.Row(w, "recovery", s.Recovery)
	}
	if s.Abandoned != nil {
		cli.Row(w, "branch", fmt.Sprintf("ABANDONED from block %d on, by the recovery %s",
			s.Abandoned.FirstHeight, s.Abandoned.Recovery.Short()))
	}
	cli.Row(w, "blocks executed", cli.Thousands(s.Blocks))
	cli.Row(w, "transactions", cli.Thousands(s.Transactions))
	cli.Row(w, "snapshots read", s.Snapshots)
}
