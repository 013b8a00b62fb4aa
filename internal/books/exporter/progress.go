package exporter

import (
	"log/slog"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

// progressEvery is how often a long catch-up is reported. A shorter one is not.
const progressEvery = 5 * time.Second

// progress reports the export of the blocks after one height, up to another.
type progress struct {
	log      *slog.Logger
	from, to uint64
	began    time.Time

	entries  int
	reported time.Time // zero: not yet
}

func newProgress(log *slog.Logger, from, to uint64, now time.Time) *progress {
	return &progress{log: log, from: from, to: to, began: now}
}

// add counts a stored page that ends before the last block.
func (p *progress) add(page *api.EntryPage, now time.Time) {
	p.entries += len(page.Entries)
	elapsed := now.Sub(p.began)
	if elapsed < progressEvery || now.Sub(p.reported) < progressEvery {
		return
	}
	p.reported = now

	height := page.CompleteHeight()
	done := float64(height-p.from) / float64(p.to-p.from)
	attrs := []any{
		"height", height, "chain_height", p.to, "percent", int(100 * done),
		"entries_per_second", int(float64(p.entries) / elapsed.Seconds()),
	}
	if done > 0 {
		remaining := time.Duration(float64(elapsed) * (1 - done) / done)
		attrs = append(attrs, "remaining", remaining.Round(time.Second).String())
	}
	p.log.Info("catching up", attrs...)
}

// finish counts the last page.
func (p *progress) finish(page *api.EntryPage) {
	if !p.reported.IsZero() {
		p.log.Info("caught up", "height", page.CompleteHeight(), "entries", p.entries+len(page.Entries))
	}
}
