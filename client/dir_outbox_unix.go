//go:build unix

package client

import "syscall"

// checkWritable returns an error if this process cannot create files in a directory.
func checkWritable(dir string) error {
	const writeAndSearch = 0b011 // W_OK and X_OK
	return syscall.Access(dir, writeAndSearch)
}
