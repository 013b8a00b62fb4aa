package deskcmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/notify"
	"github.com/posnet/posnet/pkg/files/livefile"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// maxURLBytes limits the file with the URL of the webhook.
const maxURLBytes = 16 << 10

// loadWebhook checks the flags of the webhook, and follows the file with its URL. It returns nil if there is none.
func (o *options) loadWebhook(log *slog.Logger) (_ *notify.Config, err error) {
	config := &notify.Config{Dir: filepath.Join(o.dataDir, "notices"), Log: log}
	if config.Format, err = notify.ParseFormat(o.webhookFormat); err != nil {
		return nil, fmt.Errorf("--webhook-format: %w", err)
	}
	if o.publicURL != "" {
		if config.DeskURL, err = deskapi.BaseURL(o.publicURL); err != nil {
			return nil, fmt.Errorf("--public-url: %w", err)
		}
	}

	switch {
	case o.webhookURLFile == "":
		return nil, nil
	case deskapi.IsLink(o.webhookURLFile):
		return nil, errors.New("--webhook-url-file takes a file, because the URL is a secret: write it into one")
	}
	parse := func(contents [][]byte) (string, error) { return notify.ParseURL(contents[0]) }
	file, err := livefile.Load(parse, livefile.Text(o.webhookURLFile, maxURLBytes))
	if err != nil {
		return nil, fmt.Errorf("--webhook-url-file: %w", terminal.HideSecret(err))
	}

	config.URL = func() string {
		url, _ := reload(file, "--webhook-url-file", log) // it has logged the error
		return url
	}
	return config, nil
}

// startWebhook makes the desk announce its requests, if it has a webhook. stop ends that, and waits for it.
func (s *service) startWebhook(ctx context.Context) (stop func(), _ error) {
	if s.webhook == nil {
		return func() {}, nil
	}
	notifier, err := notify.Open(*s.webhook)
	if err != nil {
		return nil, err
	}
	s.config.Observe = notifier.Observe
	s.config.IsChatFailing = notifier.IsFailing

	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		notifier.Run(ctx)
	}()
	return func() {
		cancel()
		<-done
	}, nil
}
