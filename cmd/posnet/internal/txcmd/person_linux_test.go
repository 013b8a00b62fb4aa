package txcmd_test

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"unsafe"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/keys"
)

// newTerminal returns the two ends of a pseudo-terminal.
func (o *office) newTerminal() (person, program *os.File) {
	o.t.Helper()
	person, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		o.t.Skipf("no pseudo-terminal: %v", err)
	}
	o.t.Cleanup(func() { person.Close() })

	var locked, number uint32
	for request, value := range map[uintptr]*uint32{syscall.TIOCSPTLCK: &locked, syscall.TIOCGPTN: &number} {
		if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, person.Fd(), request, uintptr(unsafe.Pointer(value))); errno != 0 {
			o.t.Fatal(errno)
		}
	}
	program, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|syscall.O_NOCTTY, 0)
	o.must(err)
	return person, program
}

func TestAPersonWhoPipesTheKeyIsAskedAtTheTerminal(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		flags, typed      string
		redirected        bool
		asked, isApproved bool
	}{
		"no":                {flags: "--key-file /dev/stdin", typed: "n", asked: true},
		"yes":               {flags: "--key-file /dev/stdin", typed: "y", asked: true, isApproved: true},
		"the flag --yes":    {flags: "--key-file /dev/stdin --yes", isApproved: true},
		"redirected output": {flags: "--key-file /dev/stdin", redirected: true, isApproved: true},
		"a key from a file": {flags: "--key-file bob", isApproved: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t)
			o.tx(0, invoice+" --out @a")
			person, program := o.newTerminal()
			_, err := person.WriteString(c.typed + "\n")
			o.must(err)

			self, err := os.Executable()
			o.must(err)
			args := strings.Fields("tx approve a --for acme --outbox box --node " + o.node + " " + c.flags)
			cmd := exec.CommandContext(t.Context(), self, args...)
			cmd.Dir = o.dir
			cmd.Env = append(os.Environ(), clitest.AsPosnet+"=1")
			cmd.Stdin = bytes.NewReader(keys.MarshalPrivatePEM(o.Bob.Key))
			if !c.redirected {
				cmd.Stdout, cmd.Stderr = program, program
			}
			cmd.ExtraFiles = []*os.File{program}
			cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true, Ctty: 3}
			o.must(cmd.Start())
			program.Close()
			shown, _ := io.ReadAll(person) // it ends with an error when the program does
			err = cmd.Wait()

			asked := bytes.Contains(shown, []byte("[y/N]"))
			isApproved := len(o.read("a").Approvals) == 2
			if asked != c.asked || isApproved != c.isApproved || (err == nil) != c.isApproved {
				t.Errorf("asked: %t, approved: %t, error: %v\n%s", asked, isApproved, err, shown)
			}
		})
	}
}
