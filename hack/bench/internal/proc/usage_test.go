package proc

import (
	"bufio"
	"io"
	"os"
	"strings"
	"testing"
)

func TestTheUsageOfThisProcessIsRead(t *testing.T) {
	t.Parallel()
	for name, read := range map[string]func(int) (float64, error){"CPU": CPU, "Memory": Memory} {
		if got, err := read(os.Getpid()); err != nil || got <= 0 {
			t.Errorf("%s is %v (%v), want more than 0", name, got, err)
		}
	}
	if got, err := AvailableMemory(); err != nil || got <= 0 {
		t.Errorf("%d bytes are available (%v)", got, err)
	}
}

func TestAProcessThatHasEndedHasNoUsage(t *testing.T) {
	t.Parallel()
	p, _ := sleeper(t, t.TempDir())
	p.Kill()

	for name, read := range map[string]func(int) (float64, error){"CPU": CPU, "FamilyCPU": FamilyCPU, "Memory": Memory} {
		if got, err := read(p.PID()); err == nil {
			t.Errorf("%s is %v, want an error", name, got)
		}
	}
}

func TestTheTimeOfChildrenIsKeptApart(t *testing.T) {
	t.Parallel()
	s, err := parseStat([]byte("42 (a) S 7 42 42 0 -1 0 0 0 0 0 250 50 400 100 20 0 9 0 12345 1000000 77"))
	if err != nil || s.cpu != 3 || s.reaped != 5 {
		t.Errorf("%+v (%v), want 3 s of its own and 5 s of its children", s, err)
	}
}

func TestACommandGetsItsDirectoryAndEnvironment(t *testing.T) {
	t.Parallel()
	c := Command{Name: "echo", Exe: "sh", Args: []string{"-c", `echo "$WORD$HOME $(pwd)"`}, Dir: "/"}
	c.Env, c.Unset = []string{"WORD=here"}, "HOM"
	out, err := c.Output(t.Context(), t.TempDir())
	if got := strings.TrimSpace(string(out)); err != nil || got != "here /" {
		t.Errorf("got %q (%v)", got, err)
	}
}

func TestAGroupEndsWithItsChildren(t *testing.T) {
	t.Parallel()
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()

	c := Command{Name: "family", Exe: "sh", Args: []string{"-c", "sleep 600 & echo begun; wait"}, Stdout: writer, Group: true}
	p, err := c.Start(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	writer.Close()
	output := bufio.NewReader(reader)
	if _, err := output.ReadString('\n'); err != nil {
		t.Fatal(err)
	}

	p.Kill()
	if _, err := output.ReadByte(); err != io.EOF { // the child holds the pipe while it runs
		t.Errorf("got %v, want the end of the output", err)
	}
}
