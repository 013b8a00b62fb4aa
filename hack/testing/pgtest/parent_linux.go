package pgtest

import "syscall"

// endWithParent shuts the server down if the test is killed.
func endWithParent(attributes *syscall.SysProcAttr) { attributes.Pdeathsig = syscall.SIGQUIT }
