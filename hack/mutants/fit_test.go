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

	parsed := map[string][]source{}
	for _, m := range table {
		if parsed[m.pkg()] == nil {
			if parsed[m.pkg()], err = parsePackage(root, m.pkg()); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := m.plantIn(parsed[m.pkg()]); err != nil {
			t.Errorf("mutant %s: %v", m.ID, err)
		}
	}
}
