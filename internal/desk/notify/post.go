package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// ParseURL reads the URL of a webhook from the content of a file. Its error has none of that content.
func ParseURL(content []byte) (string, error) {
	written := strings.TrimSpace(string(content))
	u, err := url.Parse(written)
	if err != nil || u.Hostname() == "" || u.Scheme != "https" && u.Scheme != "http" || strings.Contains(written, " ") {
		return "", errors.New("the file must have one URL that begins with https://, and nothing else")
	}
	return written, nil
}

// client follows no redirect, which would turn a post into a GET that seems to succeed.
var client = &http.Client{
	Timeout:       15 * time.Second,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// errBadMessage means that the same message would fail again, and must not block the next ones.
var errBadMessage = errors.New("the receiver refuses the message: check its format")

// post sends one message. Its error has at most the host of the URL.
func post(ctx context.Context, target string, message object) error {
	body, err := json.Marshal(message)
	if err != nil {
		return fmt.Errorf("encode a message: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, target, bytes.NewReader(body))
	if err != nil {
		return withoutURL(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Close = true // notices are rare, and a connection that has gone silent must not be used again

	response, err := client.Do(request)
	if err != nil {
		return withoutURL(err)
	}
	defer response.Body.Close()

	switch status := response.StatusCode; {
	case status/100 == 2:
		return nil
	case status == http.StatusBadRequest || status == http.StatusRequestEntityTooLarge:
		return fmt.Errorf("%w (status %d)", errBadMessage, status)
	default:
		return fmt.Errorf("the receiver answers %d %s", status, http.StatusText(status))
	}
}

// withoutURL removes the URL from an error of package http, and what that quotes from a response, which may repeat it.
func withoutURL(err error) error {
	if wrapper, ok := errors.AsType[*url.Error](err); ok {
		err = wrapper.Err
	}
	text, _, _ := strings.Cut(err.Error(), `"`)
	return errors.New(strings.TrimSpace(text))
}
