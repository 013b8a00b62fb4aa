//go:build !race || full

package main

import "testing"

// The test reads the sources itself, and starts no program to do so. The cache of go test therefore knows every file and
// directory on which the result depends, and runs it again when one changes.
func TestEveryMutantFitsTheSource(t *testing.T) {
	t.Parallel()
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range table {
		if _, err := m.plant(root); err != nil {
			t.Errorf("mutant %s: %v", m.ID, err)
		}
	}
}
