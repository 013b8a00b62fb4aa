package txcmd

import (
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// person is someone at a terminal.
type person struct {
	answers   io.Reader
	questions io.Writer
}

// findPerson returns who can be asked, or nil in a script. inputs are the paths that the command has read. If one of
// them has used up standard input and the output is a terminal, the person is at the controlling terminal. Call done
// at the end.
func findPerson(cmd *cobra.Command, inputs []string) (p *person, done func()) {
	stdin := cmd.InOrStdin()
	if isTerminal(stdin) {
		return &person{answers: stdin, questions: cmd.ErrOrStderr()}, func() {}
	}

	usedUp := slices.ContainsFunc(inputs, func(path string) bool { return isPathOf(stdin, path) })
	watched := isTerminal(cmd.OutOrStdout()) || isTerminal(cmd.ErrOrStderr())
	if !usedUp || !watched {
		return nil, func() {}
	}
	tty, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return nil, func() {} // a process without a controlling terminal cannot ask
	}
	return &person{answers: tty, questions: tty}, func() { _ = tty.Close() }
}

// isTerminal tells a terminal from other devices, such as /dev/null.
func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// isPathOf reports whether a path, such as /dev/stdin, names an open stream.
func isPathOf(stream any, path string) bool {
	f, ok := stream.(*os.File)
	if !ok {
		return false
	}
	open, openErr := f.Stat()
	named, namedErr := os.Stat(path)
	return openErr == nil && namedErr == nil && os.SameFile(open, named)
}
