package main

import (
	"strings"
	"testing"
)

func TestPickKeysDoesNotRepeatASecretInPlaceOfItsDirectory(t *testing.T) {
	t.Parallel()
	for _, secret := range []string{"hunter2.prod/hunter2", strings.Repeat("hunter2", 100)} {
		_, err := pickKeys(secret, t.TempDir(), "demo-0")
		if err == nil || !strings.Contains(err.Error(), "--from") || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("want an error that names --from and not its value, got %v", err)
		}
	}
}

func TestHelpShowsTheValueOfNoVariable(t *testing.T) { // sets the environment: not in parallel
	t.Setenv("POD_NAMESPACE", "hunter2")
	t.Setenv("POSNET_POD_NAME", "hunter2")
	if help := newCommand().UsageString() + pickKeysCommand().UsageString(); strings.Contains(help, "hunter2") {
		t.Errorf("the help shows the value of a variable:\n%s", help)
	}
}
