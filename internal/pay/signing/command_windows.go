package signing

import "os/exec"

// stopWithChildren does nothing: only the shell is killed.
func stopWithChildren(*exec.Cmd) {}
