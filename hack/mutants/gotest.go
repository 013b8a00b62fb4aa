package main

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"time"
)

// limit is how long the tests of a package may take.
const limit = 10 * time.Minute

// verdict is what one run of go test gave.
type verdict struct {
	test    string // the first that failed, with the subtest; or what crashed
	passed  bool
	built   bool
	timeout bool
	output  string
}

// goTest runs the tests of one package in root with the flags given, until one fails. See [Mutant].Tests and Search.
func goTest(ctx context.Context, root, tests string, search int, flags ...string) (verdict, error) {
	pkg, pattern, _ := strings.Cut(tests, " ")
	args := append([]string{"test", "-vet=off", "-short", "-count=1", "-failfast", "-timeout", limit.String()}, flags...)
	args = append(args, "-ldflags=-s", "-run", pattern, "./"+pkg)
	if search > 0 {
		args = append(args, fmt.Sprint("-search=", search))
	}
	out, err := command(ctx, root, "go", args...)
	if ctx.Err() != nil {
		return verdict{}, ctx.Err()
	}
	return read(string(out), err == nil), nil
}

// command runs a program in a process group of its own: an interrupt reaches the compiler and the tests as well, and nothing stays behind.
func command(ctx context.Context, dir, name string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "RAPID_NOFAILFILE=true", "RAPID_SHRINKTIME=0s") // a kill is no case to keep or to make small
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd.CombinedOutput()
}

var (
	failure = regexp.MustCompile(`(?m)^( *)--- FAIL: (\S+)`)
	crash   = regexp.MustCompile(`(?m)^(panic|fatal error): .*`)
	broken  = regexp.MustCompile(`(?m)^(BROKEN|panic|fatal error).*`) // what the simulator prints of a broken promise, or of its own end
)

// read makes a verdict of the output of go test.
func read(output string, passed bool) verdict {
	v := verdict{
		passed: passed, output: output,
		built:   !strings.Contains(output, "[build failed]") && !strings.Contains(output, "[setup failed]"),
		timeout: strings.Contains(output, "panic: test timed out after"),
	}
	depth := -1
	for _, f := range failure.FindAllStringSubmatch(output, -1) { // a failing subtest comes after its parent, and says more
		if len(f[1]) <= depth {
			break
		}
		depth, v.test = len(f[1]), f[2]
	}
	if v.test == "" {
		v.test = crash.FindString(output)
	}
	return v
}

// simulate lets the simulator judge a mutant instead of tests. It answers whether the simulator by itself would have noticed, without a test that
// was written for the rule.
func (h *hunt) simulate(ctx context.Context, overlay string, r *Result) error {
	program := strings.TrimSuffix(overlay, ".json")
	if out, err := command(ctx, h.root, "go", "build", "-overlay", overlay, "-o", program, "./cmd/posnet-lab"); err != nil {
		return fmt.Errorf("it does not compile: %w\n%s", err, out)
	}
	out, err := command(ctx, h.root, program, "sim", "--profile", "all", "--seeds", fmt.Sprint(h.seeds))
	if err == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	r.Output = string(out)
	r.Outcome, r.By = killed, "the simulator: "+broken.FindString(r.Output)
	return nil
}
