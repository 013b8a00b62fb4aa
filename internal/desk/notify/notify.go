// Package notify announces the requests of a desk in a chat, through one incoming webhook of Slack or Teams.
//
// Each event of a request is announced once. The notifier's directory has a file ID.EVENT for it, which holds the text until
// the receiver has taken that, and is empty afterwards. Of the desks that share the directory, the one that creates a file
// posts it. A desk that starts also posts what the files still hold.
//
// A crash while a file is written loses its notice. A crash before it is emptied repeats the notice.
package notify

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/durable"
	"github.com/posnet/posnet/pkg/pause"
)

const (
	day = 24 * time.Hour
	// warnBefore is how long before its expiry a request is announced again.
	warnBefore = day
	// staleAfter is the age at which a notice is not worth posting any more.
	staleAfter = 3 * day
	// keepFor is how long a file is kept. It exceeds the longest time for which a desk's request is valid.
	keepFor = 40 * day
	// maxQueued is how many notices wait in memory. Further ones wait in their files, for the next start.
	maxQueued = 10_000

	// spacing is the least time between two posts: Slack takes one a second.
	spacing = time.Second
	// longestDelay is the longest pause after a failure.
	longestDelay = time.Minute
)

// Config is what a notifier needs. Only DeskURL may be left out.
type Config struct {
	// Dir is the notifier's own directory, which it creates.
	Dir string
	// URL returns the present URL of the webhook, which is a secret.
	URL    func() string
	Format Format
	// DeskURL is the [deskapi.BaseURL] at which people open the desk. Without it, a notice has no link.
	DeskURL string
	Log     *slog.Logger
}

// Notifier turns the states of requests into notices, and posts them in order.
type Notifier struct {
	config Config
	queue  chan string // the names of the files to post
	now    func() time.Time
	pause  func(context.Context, time.Duration) bool

	prunedAt  time.Time // only [Notifier.Observe] uses it
	isFailing atomic.Bool
}

// Open returns a notifier with the notices that an earlier one has left. It posts nothing until [Notifier.Run] is called.
func Open(config Config) (*Notifier, error) {
	n := &Notifier{config: config, queue: make(chan string, maxQueued), now: time.Now, pause: pause.For}
	if err := os.MkdirAll(config.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the directory of notices: %w", err)
	}
	files, err := n.files()
	if err != nil {
		return nil, fmt.Errorf("list the notices: %w", err)
	}

	slices.SortStableFunc(files, func(a, b fs.FileInfo) int { return a.ModTime().Compare(b.ModTime()) })
	for _, file := range files {
		if file.Size() > 0 {
			n.enqueue(file.Name())
		}
	}
	return n, nil
}

// Observe notes what is new about a request. It never waits for the receiver. One goroutine may call it.
func (n *Notifier) Observe(item deskapi.Item) {
	n.prune()
	if !request.IsOpen(item.Status) {
		n.observeEnd(item)
		return
	}

	isNew := n.note(item, waits, waitsText(item))
	switch {
	case item.RefusalCode == deskapi.CodeInvoicePaid:
		n.note(item, invoicePaid, heldUpText(item))
	case item.Refusal != "":
		n.note(item, heldUp, heldUpText(item))
	}

	isStuck := item.Status == request.Incomplete || item.Refusal != ""
	expiry, isTime := chain.TimeUntil(item.ValidUntil)
	switch {
	case !isStuck || !isTime || expiry.Sub(n.now()) > warnBefore:
	case isNew: // its first notice names the expiry
		n.note(item, expires, "")
	default:
		n.note(item, expires, expiresText(item))
	}
}

func (n *Notifier) observeEnd(item deskapi.Item) {
	_, err := os.Lstat(n.path(fileName(item.ID, waits)))
	switch {
	case err != nil: // what was never seen open is old news, such as a paid name that is entered again
	case !item.SupersededBy.IsZero(): // its successor is announced instead
	case item.Status == request.Final:
		n.note(item, paid, paidText(item))
	case item.Status == request.Expired:
		n.note(item, expired, expiredText(item))
	}
}

// note records an event, and reports whether it is new. An empty text is not posted.
func (n *Notifier) note(item deskapi.Item, e event, text string) (isNew bool) {
	name := fileName(item.ID, e)
	err := durable.Create(n.path(name), []byte(text), 0o600)
	switch {
	case errors.Is(err, fs.ErrExist):
	case err != nil:
		n.config.Log.Warn("failed to store a notification", "id", item.ID, "error", err)
	case text != "":
		n.enqueue(name)
	}
	return err == nil
}

func (n *Notifier) enqueue(name string) {
	select {
	case n.queue <- name:
	default:
	}
}

// IsFailing reports whether the last post has failed. Only a post that succeeds can show that the receiver is repaired.
func (n *Notifier) IsFailing() bool { return n.isFailing.Load() }

// Run posts notices until the context ends.
func (n *Notifier) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case name := <-n.queue:
			n.deliver(ctx, name)
		}
	}
}

// deliver posts the text of a file until the receiver takes it, refuses it permanently, or it is stale.
func (n *Notifier) deliver(ctx context.Context, name string) {
	id, _, _ := strings.Cut(name, ".")
	log := n.config.Log.With("id", id)

	for delay := spacing; ; delay = min(2*delay, longestDelay) {
		text, age, err := n.read(name)
		if err != nil {
			log.Warn("failed to read a notification", "error", err)
		}
		if text == "" { // also if another desk has posted it
			return
		}

		err = errStale
		if age < staleAfter {
			err = post(ctx, n.config.URL(), n.config.Format, text, n.link(id))
			wasFailing := n.isFailing.Swap(err != nil)
			if wasFailing && err == nil {
				log.Info("webhook delivery resumed")
			}
		}
		if errors.Is(err, errStale) || errors.Is(err, errBadMessage) {
			log.Warn("notification dropped", "error", err)
			break
		}
		if err == nil {
			break
		}

		if ctx.Err() == nil {
			log.Warn("webhook delivery failed, retrying", "error", err)
		}
		if !n.pause(ctx, delay) {
			return
		}
	}

	if err := os.Truncate(n.path(name), 0); err != nil {
		log.Warn("a notification will be repeated after a restart", "error", err)
	}
	n.pause(ctx, spacing)
}

var errStale = errors.New("the receiver has not taken it for three days")

func (n *Notifier) read(name string) (text string, age time.Duration, _ error) {
	info, err := os.Lstat(n.path(name))
	if err != nil {
		return "", 0, err
	}
	content, err := os.ReadFile(n.path(name))
	return string(content), n.now().Sub(info.ModTime()), err
}

func (n *Notifier) link(written string) string {
	var id chain.Hash
	if n.config.DeskURL == "" || id.UnmarshalText([]byte(written)) != nil {
		return ""
	}
	return n.config.DeskURL + deskapi.PagePath(id)
}

// prune deletes old files, once a day. What it cannot delete, it tries again then.
func (n *Notifier) prune() {
	if n.now().Sub(n.prunedAt) < day {
		return
	}
	n.prunedAt = n.now()

	files, _ := n.files()
	for _, file := range files {
		if n.now().Sub(file.ModTime()) > keepFor {
			_ = os.Remove(n.path(file.Name()))
		}
	}
}

func (n *Notifier) files() (files []fs.FileInfo, _ error) {
	entries, err := os.ReadDir(n.config.Dir)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && info.Mode().IsRegular() { // another desk may have deleted it
			files = append(files, info)
		}
	}
	return files, err
}

func (n *Notifier) path(name string) string { return filepath.Join(n.config.Dir, name) }

func fileName(id chain.Hash, e event) string { return id.String() + "." + string(e) }
