package follow

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/pause"
	"github.com/posnet/posnet/node/telemetry"
)

const (
	// The delay after a failed request doubles from firstDelay to longestDelay.
	firstDelay   = time.Second
	longestDelay = 5 * time.Minute

	// maxResponseBytes is how much of a response is read, so that its connection can be used again.
	maxResponseBytes = 64 << 10
)

// webhook posts entries in the format of Standard Webhooks: https://www.standardwebhooks.com.
type webhook struct {
	url     string
	host    string // names the receiver in messages, because the rest of its URL may be a secret
	secrets secrets
	http    *http.Client
	warn    func(text string)
	pause   func(context.Context, time.Duration) bool
}

// message is the body of a request.
type message struct {
	Type      string     `json:"type"`
	Timestamp api.Time   `json:"timestamp"` // of the block; the header webhook-timestamp is that of the request
	Data      *api.Entry `json:"data"`
}

// rejection is a response whose status is not 2xx.
type rejection struct {
	status     int
	retryAfter time.Duration // 0 if the receiver names no delay
}

func (r *rejection) Error() string {
	text := fmt.Sprintf("the response is %d %s", r.status, http.StatusText(r.status))
	if r.status/100 == 3 {
		return text + ", and redirects are not followed: give the final URL to --post"
	}
	return text
}

func newWebhook(target, secretFile string, timeout time.Duration, warn func(string)) (*webhook, error) {
	u, err := url.Parse(target)
	if err != nil || u.Hostname() == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return nil, errors.New("--post is not a URL: write it like https://erp.example/posnet")
	}
	keys, err := loadSecrets(secretFile)
	if err != nil {
		return nil, fmt.Errorf("--secret-file: %w", err)
	}

	h := &http.Client{
		Transport:     &http.Transport{Proxy: http.ProxyFromEnvironment, IdleConnTimeout: 30 * time.Second},
		Timeout:       timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return &webhook{url: target, host: u.Host, secrets: keys, http: h, warn: warn, pause: pause.For}, nil
}

func (w *webhook) close() { w.http.CloseIdleConnections() }

// deliver posts an entry until the receiver accepts it. It fails if the receiver answers 410, or ctx ends.
func (w *webhook) deliver(ctx context.Context, entry *api.Entry) error {
	body, err := json.Marshal(message{Type: "entry." + entry.Kind, Timestamp: entry.Time, Data: entry})
	if err != nil {
		return fmt.Errorf("encode entry %s: %w", entry.ID, err)
	}

	for backoff := firstDelay; ; backoff = min(2*backoff, longestDelay) {
		err := w.post(ctx, entry.ID, body)
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}

		err = fmt.Errorf("post entry %s to %s: %w", entry.ID, w.host, err)
		delay := backoff
		if r, rejected := errors.AsType[*rejection](err); rejected {
			if r.status == http.StatusGone {
				return fmt.Errorf("%w, which stops the delivery; the next run sends this entry again", err)
			}
			delay = min(max(backoff, r.retryAfter), longestDelay)
		}

		w.warn(fmt.Sprintf("%v; trying again in %s", err, delay))
		if !w.pause(ctx, delay) {
			return context.Cause(ctx)
		}
	}
}

// post sends one request. Each is signed with the current time, because receivers refuse old signatures.
func (w *webhook) post(ctx context.Context, id string, body []byte) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, w.url, bytes.NewReader(body))
	if err != nil {
		return withoutURL(err)
	}
	timestamp := strconv.FormatInt(time.Now().Unix(), 10)
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "posnet/"+telemetry.Build().Version)
	request.Header.Set("Webhook-Id", id)
	request.Header.Set("Webhook-Timestamp", timestamp)
	request.Header.Set("Webhook-Signature", w.secrets.sign(id, timestamp, body))

	response, err := w.http.Do(request)
	if err != nil {
		return withoutURL(err)
	}
	defer response.Body.Close()
	_, _ = io.CopyN(io.Discard, response.Body, maxResponseBytes) // only the status counts

	if response.StatusCode/100 != 2 {
		seconds, _ := strconv.ParseUint(response.Header.Get("Retry-After"), 10, 32) // 0 for a date
		return &rejection{status: response.StatusCode, retryAfter: time.Duration(seconds) * time.Second}
	}
	return nil
}

// withoutURL removes the URL that package http adds to its errors.
func withoutURL(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		return e.Err
	}
	return err
}
