package hostile

import (
	"syscall"
	"time"
)

// CPUTime returns how much CPU time the process uses while f runs. Unlike elapsed time, it does not grow when the
// machine is busy. Tests that use it must not be parallel.
func CPUTime(f func()) time.Duration {
	before := usedCPU()
	f()
	return usedCPU() - before
}

func usedCPU() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // fails only for wrong arguments
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
