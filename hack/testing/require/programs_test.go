package require

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAProgramThatIsTooOldCountsAsMissing(t *testing.T) {
	for _, c := range []struct {
		name, prints string
		usable       bool
	}{
		{"node", "v8.17.0", false},
		{"node", "v25.9.0", false},
		{"node", "v26.0.0", true},
		{"node", "v27.1.0", true},
		{"openssl", "OpenSSL 1.1.1w  11 Sep 2023", false},
		{"openssl", "LibreSSL 3.3.6", false},
		{"openssl", "OpenSSL 4.0.0", true},
		{"bash", "GNU bash, version 3.2.57(1)-release", false},
		{"bash", "GNU bash, Version 5.2.15(1)-release", true},
		{"jq", "jq-1.7.1-apple", true},
		{"initdb", "initdb (PostgreSQL) 13.16", false},
		{"initdb", "initdb (PostgreSQL) 18beta1", true},
		{"curl", "any version", true},
	} {
		program := filepath.Join(t.TempDir(), c.name)
		if whyUnusable(t.Context(), program) == "" {
			t.Errorf("%s is usable before it is installed", c.name)
		}

		NoError(t, os.WriteFile(program, []byte("#!/bin/sh\necho '"+c.prints+"'\n"), 0o700))
		if reason := whyUnusable(t.Context(), program); (reason == "") != c.usable {
			t.Errorf("%s: got the reason %q, want usable = %t", c.prints, reason, c.usable)
		}
	}
}
