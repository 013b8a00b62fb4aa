// Package require stops a test when a step that it depends on fails. A package whose tests call it often declares a
// short name:
//
//	var must = require.NoError
package require

// T is the part of a test that this package uses. Both [testing.TB] and rapid's T implement it.
type T interface {
	Helper()
	Fatal(args ...any)
}

// NoError stops the test if err is not nil.
func NoError(t T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
