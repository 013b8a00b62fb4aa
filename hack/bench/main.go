package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"

	"github.com/posnet/posnet/hack/bench/internal/payments"
)

// curveSizes are the numbers of validators of the command curve.
const curveSizes = "4,7,13,25"

// work is what a command line asks for.
type work func(context.Context, *progress) error

func main() { os.Exit(execute(os.Args[1:])) }

// execute returns the exit code: 2 for a wrong command line, and 1 after a failure or a signal.
func execute(args []string) int {
	do, err := choose(args, os.Stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		return 2
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	if err := do(ctx, newProgress(os.Stderr)); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", strings.ReplaceAll(err.Error(), "\n", "; "))
		return 1
	}
	return 0
}

// choose reads the command line. It returns flag.ErrHelp after it has written the help.
func choose(args []string, help io.Writer) (work, error) {
	if len(args) == 0 {
		usage(help)
		return nil, errors.New("name a command")
	}

	switch name, flags := args[0], args[1:]; {
	case slices.Contains([]string{"help", "-h", "-help", "--help"}, name):
		usage(help)
		return nil, flag.ErrHelp
	case name == "chain":
		return chain(flags, help)
	case name == "curve":
		return chain(append([]string{"--curve", curveSizes}, flags...), help)
	case name == payments.EnclosedCommand && len(flags) == 1:
		return func(ctx context.Context, _ *progress) error {
			return payments.RunEnclosed(ctx, flags[0], func(text string) { fmt.Println(text) })
		}, nil
	}

	for _, c := range commands {
		if c.name == args[0] {
			r, err := c.parse(args[1:], help)
			if err != nil {
				return nil, err
			}
			return r.run, nil
		}
	}
	return nil, fmt.Errorf("%q is no command: bench help lists them", args[0])
}

func usage(out io.Writer) {
	fmt.Fprint(out, "usage: bench COMMAND [flags]    (in posnet's tree; COMMAND --help lists the flags)\n\n")
	table := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
	for _, c := range commands {
		fmt.Fprintf(table, "  %s\t%s\n", c.name, c.summary)
	}
	fmt.Fprintln(table, "  chain\tPlain transfers in turns with CometBFT: peak, latency, CPU time, memory.")
	fmt.Fprintln(table, "  curve\tPlain transfers with "+curveSizes+" validators: peak, latency, messages.")
	_ = table.Flush() // there is no other place to report to
	fmt.Fprint(out, "\n"+conventions)
}

const conventions = `Progress goes to the standard error output. Results go to the standard output: tables, and then one line of JSON.
Ctrl-C ends all processes and removes their data.
`
