//go:build !unix

package client

// checkWritable accepts every directory, because only an attempt to write could tell.
func checkWritable(string) error { return nil }
