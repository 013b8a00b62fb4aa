package main

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
)

func TestAFatalErrorIsARecordAndThenAPlainLine(t *testing.T) {
	t.Parallel()
	var stderr strings.Builder
	cmd := newCommand()
	cmd.SetErr(&stderr)
	reportFailure(cmd, errors.New("no image"))

	record, plain, _ := strings.Cut(stderr.String(), "\n")
	if !json.Valid([]byte(record)) || !strings.Contains(record, "no image") || plain != "posnet-operator: no image\n" {
		t.Errorf("got %q", &stderr)
	}
}
