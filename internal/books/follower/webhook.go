package follower

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/files/livefile"
	"github.com/posnet/posnet/pkg/pause"
	"github.com/posnet/posnet/pkg/program/terminal"
	"github.com/posnet/posnet/pkg/telemetry"
)

const (
	// The delay after a failed request doubles from firstDelay to longestDelay.
	firstDelay   = time.Second
	longestDelay = 5 * time.Minute

	// maxResponseBytes is how much of a response is read, so that its connection can be used again.
	maxResponseBytes = 64 << 10
	// bodyTimeout is how long that may take. Only the status counts, so a body that stalls delays no further entry.
	bodyTimeout = time.Second
)

// webhook posts entries in the format of Standard Webhooks: https://www.standardwebhooks.com.
type webhook struct {
	url     string
	host    string // names the receiver in messages, because the rest of its URL may be a secret
	usesTLS bool
	http    *http.Client
	pause   func(context.Context, time.Duration) bool

	secrets *livefile.Value[secrets]
	rootCAs *livefile.Value[*x509.CertPool] // nil: those of the system

	warn     func(text string)            // describes each failed request
	refused  func(id string, err error)   // records it
	reloaded func(flag string, err error) // a file has changed; after an error, its last valid content stays in use
}

// Message is the body of a request for an entry.
type Message struct {
	Type      string     `json:"type"`
	Timestamp api.Time   `json:"timestamp"` // of the block; the header webhook-timestamp is that of the request
	Data      *api.Entry `json:"data"`
}

// noticeMessage is the body of a request for a notice.
type noticeMessage struct {
	Type      string   `json:"type"`
	Timestamp api.Time `json:"timestamp"` // of the first attempt
	Data      *Notice  `json:"data"`
}

// event is what one or more requests deliver.
type event struct {
	id      string
	body    any
	subject string // names it in messages
	entryID string // what --skip takes; empty for a notice, which cannot be skipped
}

func newWebhook(target, secretFile string, timeout time.Duration, warn func(string)) (*webhook, error) {
	u, err := url.Parse(target)
	if err != nil || u.Hostname() == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return nil, errors.New("--post is not a URL: write it like https://erp.example/posnet")
	}
	keys, err := loadSecrets(secretFile)
	if err != nil {
		return nil, fmt.Errorf("--secret-file: %w", terminal.HideSecret(err))
	}

	h := &http.Client{
		Transport:     newTransport(nil),
		Timeout:       timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return &webhook{
		url: target, host: u.Host, usesTLS: u.Scheme == "https", http: h, pause: pause.For, secrets: keys,
		warn: warn, refused: func(string, error) {}, reloaded: func(string, error) {},
	}, nil
}

func (w *webhook) close() { w.http.CloseIdleConnections() }

// deliver posts an entry until the receiver accepts it.
func (w *webhook) deliver(ctx context.Context, entry *api.Entry) error {
	body := Message{Type: "entry." + entry.Kind, Timestamp: entry.Time, Data: storable(entry)}
	return w.send(ctx, event{id: entry.ID, body: body, subject: "entry " + entry.ID, entryID: entry.ID})
}

// notify posts a notice until the receiver accepts it.
func (w *webhook) notify(ctx context.Context, n *Notice) error {
	body := noticeMessage{Type: noticeType, Timestamp: api.Time{Time: time.Now().UTC()}, Data: n}
	subject := fmt.Sprintf("notice %s (the first lost height is %d)", n.ID, n.FirstHeight)
	return w.send(ctx, event{id: n.ID, body: body, subject: subject})
}

// send posts an event until the receiver accepts it. It fails if the receiver answers 410, or ctx ends.
func (w *webhook) send(ctx context.Context, e event) error {
	body, err := json.Marshal(e.body)
	if err != nil {
		return fmt.Errorf("encode %s: %w", e.subject, err)
	}

	for backoff := firstDelay; ; backoff = min(2*backoff, longestDelay) {
		w.refresh()
		err := w.post(ctx, e.id, body)
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}

		err = fmt.Errorf("post %s to %s: %w", e.subject, w.host, err)
		delay := backoff
		if r, rejected := errors.AsType[*rejection](err); rejected {
			if r.status == http.StatusGone {
				return fmt.Errorf("%w, which stops the delivery; the next run sends it again", err)
			}
			delay = min(max(backoff, r.retryAfter), longestDelay)
		}

		w.refused(e.entryID, err)
		w.warn(fmt.Sprintf("%v; trying again in %s%s", err, delay, adviceFor(err, e.entryID)))
		if !w.pause(ctx, delay) {
			return context.Cause(ctx)
		}
		w.close() // HTTP/2 would keep a connection that has gone silent
	}
}

// post sends one request. Each is signed with the current time, because receivers refuse old signatures.
func (w *webhook) post(ctx context.Context, id string, body []byte) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodPost, w.url, bytes.NewReader(body))
	if err != nil {
		return withoutURL(err)
	}
	timestamp := strconv.FormatInt(time.Now().Unix(), 10)
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "posnet/"+telemetry.Build().Version)
	request.Header.Set("Webhook-Id", id)
	request.Header.Set("Webhook-Timestamp", timestamp)
	request.Header.Set("Webhook-Signature", w.secrets.Get().sign(id, timestamp, body))

	response, err := w.http.Do(request)
	if err != nil {
		return withoutURL(err)
	}
	defer response.Body.Close()

	stall := time.AfterFunc(bodyTimeout, cancel)
	defer stall.Stop()
	_, _ = io.CopyN(io.Discard, response.Body, maxResponseBytes) // only the status counts

	if response.StatusCode/100 != 2 {
		return &rejection{status: response.StatusCode, retryAfter: retryAfter(response.Header)}
	}
	return nil
}
