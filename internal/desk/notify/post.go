package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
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
func post(ctx context.Context, target string, format Format, text, link string) error {
	body, err := json.Marshal(format.body(text, link))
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

	status := response.StatusCode
	if status/100 == 2 {
		return nil
	}

	answer := fmt.Sprintf("%d %s", status, http.StatusText(status))
	if reason := reasonOf(response.Body, request.URL); reason != "" {
		answer += ": " + reason
	}
	// Teams also answers 400 while its workflow is turned off.
	if status == http.StatusRequestEntityTooLarge || (status == http.StatusBadRequest && format != Teams) {
		return fmt.Errorf("%w (%s)", errBadMessage, answer)
	}
	return fmt.Errorf("the receiver answers %s", answer)
}

// maxAnswerBytes is how much of a refusal is read.
const maxAnswerBytes = 8 << 10

var (
	// plainReason matches a code or a short sentence, but neither a URL nor a page.
	plainReason = regexp.MustCompile(`^[\w .,:'-]{1,200}$`)
	// secretPart matches the parts of a path or a query that are long enough to be a secret.
	secretPart = regexp.MustCompile(`[\w-]{10,}`)
)

// reasonOf returns the reason in a refusal: Slack sends it as text, and Teams as a code in JSON. It returns "" for
// anything that may repeat the secret of the URL.
func reasonOf(body io.Reader, target *url.URL) string {
	content, _ := io.ReadAll(io.LimitReader(body, maxAnswerBytes)) // without it, the status still says enough
	reason := strings.TrimSpace(string(content))
	var answer struct{ Error struct{ Code string } }
	if json.Unmarshal(content, &answer) == nil {
		reason = answer.Error.Code
	}

	for _, secret := range secretPart.FindAllString(target.RequestURI(), -1) {
		if strings.Contains(reason, secret) {
			return ""
		}
	}
	return plainReason.FindString(reason)
}

// withoutURL removes the URL from an error of package http, and what that quotes from a response, which may repeat it.
func withoutURL(err error) error {
	if wrapper, ok := errors.AsType[*url.Error](err); ok {
		err = wrapper.Err
	}
	text, _, _ := strings.Cut(err.Error(), `"`)
	return errors.New(strings.TrimSpace(text))
}
