package proc

// Host is where a process runs. The zero value is this machine's loopback.
type Host struct {
	IP       string
	Launcher []string // the command that runs a program there
}
