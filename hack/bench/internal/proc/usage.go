package proc

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

// MiB is the number of bytes in the unit of memory that all tables use.
const MiB = 1 << 20

// CPU is the CPU time that a process has used, in seconds. It is exact, whereas /proc counts in steps of 10 ms.
func CPU(pid int) (float64, error) {
	const scheduled = 2
	clock := ^pid<<3 | scheduled // what clock_getcpuclockid(3) returns

	var used syscall.Timespec
	_, _, errno := syscall.Syscall(syscall.SYS_CLOCK_GETTIME, uintptr(clock), uintptr(unsafe.Pointer(&used)), 0)
	if errno != 0 {
		return 0, fmt.Errorf("read the CPU time of process %d: %w", pid, errno)
	}
	return time.Duration(used.Nano()).Seconds(), nil
}

// FamilyCPU is the CPU time of a process and its children, including those that have ended, in seconds.
func FamilyCPU(pid int) (float64, error) {
	for {
		before, err := readStat(pid)
		if err != nil {
			return 0, err
		}
		children, err := Children(pid)
		if err != nil {
			return 0, err
		}

		sum := before.cpu + before.reaped
		for _, child := range children {
			used, _ := CPU(child) // if it has ended, its time moves to the parent
			sum += used
		}

		after, err := readStat(pid)
		if err != nil || after.reaped == before.reaped {
			return sum, err
		}
	}
}

// Memory is the resident memory of a process in bytes, including the pages that it shares.
func Memory(pid int) (float64, error) {
	s, err := readStat(pid)
	return float64(s.rss) * float64(os.Getpagesize()), err
}

// PeakMemory is the highest resident memory that a process has had, in bytes.
func PeakMemory(pid int) (int, error) { return readSize(fmt.Sprintf("/proc/%d/status", pid), "VmHWM") }

// AvailableMemory is how many bytes new programs can take without swapping.
func AvailableMemory() (int, error) { return readSize("/proc/meminfo", "MemAvailable") }

// readSize returns the bytes of a field that a file gives in KiB.
func readSize(path, field string) (int, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}

	var kib int
	_, rest, _ := strings.Cut(string(b), field+":")
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		return 0, fmt.Errorf("read %s in %s: %w", field, path, err)
	}
	return kib << 10, nil
}
