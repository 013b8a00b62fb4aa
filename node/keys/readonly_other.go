//go:build !linux && !darwin

package keys

// isMountedReadOnly returns false: the flags of a mount are unknown.
func isMountedReadOnly(string) bool { return false }
