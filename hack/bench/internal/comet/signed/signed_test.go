package signed

import (
	"bytes"
	"slices"
	"testing"
)

func TestOneWrongValueFailsABlockOfSeveralBatches(t *testing.T) {
	t.Parallel()
	good := Value([32]byte{1}, []byte("text"))
	changed := func(i int) []byte {
		value := bytes.Clone(good)
		value[i] = "AB"[bytes.Count(value[i:i+1], []byte("A"))]
		return value
	}
	block := slices.Repeat([][]byte{good}, maxBatch+1)
	v := NewVerifier()
	if !v.All(block) || !v.All(nil) {
		t.Fatal("valid signatures are refused")
	}

	for name, wrong := range map[string][]byte{
		"another key":       changed(0),
		"another signature": changed(Overhead / 2),
		"another text":      changed(Overhead),
		"too short":         good[:Overhead-1],
		"not base64":        bytes.Repeat([]byte("!"), len(good)),
	} {
		if v.All([][]byte{good, wrong}) {
			t.Errorf("%s: accepted", name)
		}
	}
	if v.All(append(block, changed(Overhead))) {
		t.Error("a wrong signature in the last batch is accepted")
	}
}
