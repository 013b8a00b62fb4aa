//go:build !race || full

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// The second example needs SoftHSM and OpenSC, which make test installs in CI.
func TestClientsSignWithOpenSSLAndAnHSMAsTheGuideSays(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a devnet")
	}
	require.Programs(t, "openssl")
	scripts, typed := codeBlocks(t, "approvals.md", "bash"), shellOnDevnet(t)
	run := func(t *testing.T, script string) string {
		out, err := typed("export SHOP=net/faucet.pem\n" + script).CombinedOutput()
		if err != nil {
			t.Fatalf("%s\nprinted %s\n%v", script, out, err)
		}
		return string(out)
	}

	t.Run("OpenSSL", func(t *testing.T) {
		clitest.Shows(t, run(t, scripts[0]+"\nposnet query account company.pub.pem"), "signing a transfer of 42 POS", "57.999 POS")
	})
	t.Run("SoftHSM", func(t *testing.T) {
		const module = "/usr/lib/softhsm/libsofthsm2.so"
		if exec.Command("sh", "-c", "command -v pkcs11-tool && test -f "+module).Run() != nil {
			require.Missing(t, "needs the packages softhsm2 and opensc")
		}
		token := "export PIN=1234 MODULE=" + module + ` SOFTHSM2_CONF=$PWD/softhsm.conf
mkdir tokens && echo "directories.tokendir = $PWD/tokens" > softhsm.conf
softhsm2-util --init-token --free --label company --pin $PIN --so-pin 5678
`
		clitest.Shows(t, run(t, token+scripts[1]+"\nposnet query account hsm.pub.pem"), "signing a transfer of 7 POS", "92.999 POS")
	})
}

func TestTheGuideToStakingWorks(t *testing.T) {
	t.Parallel()
	_, section, _ := strings.Cut(manualPage(t, "owners.md"), "\n## Stake\n")
	scripts, typed := scriptsOf(section), shellOnDevnet(t)
	var said strings.Builder
	for _, script := range scripts {
		if strings.HasPrefix(script, "posnet node") {
			runsOn(t, typed("exec "+script))
			continue
		}
		out, err := typed(script).CombinedOutput()
		said.Write(out)
		if err != nil {
			t.Fatalf("%s\nprinted %s\n%v", script, out, err)
		}
	}
	clitest.Shows(t, said.String(), "COMES BACK ABOUT", "4 POS", "It is decided.", "This is a vote.", "commission from 10% to 5%")

	// The guide shows this answer "after some seconds".
	mustSucceed(t, process.Poll(t.Context(), patience, func(context.Context) error {
		out, err := typed("posnet query stake n4/account.pem").CombinedOutput()
		if !strings.Contains(string(out), "validator    in the set with 25 POS") {
			return errors.Join(fmt.Errorf("the new validator has not joined the set:\n%s", out), err)
		}
		return nil
	}))
}

// runsOn starts a node, and returns when it has made its keys and listens.
func runsOn(t *testing.T, node *exec.Cmd) {
	t.Helper()
	out, err := node.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	node.Stderr = node.Stdout
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = node.Process.Signal(os.Interrupt)
		_ = node.Wait()
	})
	said := ""
	for lines := bufio.NewScanner(out); lines.Scan(); said += lines.Text() + "\n" {
		if strings.Contains(lines.Text(), "node listening") {
			go func() { _, _ = io.Copy(io.Discard, out) }()
			return
		}
	}
	t.Fatalf("the node ended: %s", said)
}

// shellOnDevnet starts a devnet, and returns how to run a script of the manual on it.
func shellOnDevnet(t *testing.T) func(script string) *exec.Cmd {
	t.Helper()
	require.Programs(t, "bash", "curl", "jq")
	dir, bin := t.TempDir(), posnetDir(t)
	d := startDevnet(t, filepath.Join(dir, "net"), 4)
	return func(script string) *exec.Cmd {
		script = strings.NewReplacer("http://127.0.0.1:8050", d.urls[0],
			"--api-port 8060 --node-port 8020 --private-port 9474", "--api-port 0 --node-port 0 --private-port -1",
			"--peers 127.0.0.1:8050", "--peers "+strings.TrimPrefix(d.urls[0], "http://")).Replace(script)
		ctx, cancel := context.WithTimeout(t.Context(), 5*patience) // a script may be several pages, or a node that outlasts them
		t.Cleanup(cancel)
		c := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
		c.Dir, c.WaitDelay = dir, patience
		c.Env = append(os.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "POSNET_NODE="+d.urls[0], "XDG_STATE_HOME="+dir)
		return c
	}
}

// scriptsOf returns what some text of the manual has its readers type on a devnet that runs already.
func scriptsOf(text string) []string {
	return slices.DeleteFunc(blocksOf(text, "sh"), func(script string) bool { return strings.HasPrefix(script, "posnet devnet") })
}

func manualPage(t *testing.T, page string) string {
	t.Helper()
	text, err := os.ReadFile("../../docs/" + page)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// codeBlocks returns the blocks of a page of the manual that are in one language.
func codeBlocks(t *testing.T, page, language string) []string {
	t.Helper()
	return blocksOf(manualPage(t, page), language)
}

func blocksOf(text, language string) (blocks []string) {
	for _, rest := range strings.Split(text, "\n```"+language+"\n")[1:] {
		block, _, _ := strings.Cut(rest, "\n```")
		blocks = append(blocks, block)
	}
	return blocks
}

var (
	dottedNumbers = regexp.MustCompile(`[0-9]+(\.[0-9]+)*`)
	euroAmount    = regexp.MustCompile(`^[0-9]+\.[0-9]{2}$`)
	numbers       = regexp.MustCompile(`[0-9]+`)
	spaces        = regexp.MustCompile(`\s+`)
)

// printsAsShown checks that the commands of some pages have printed each line of the pages' text blocks.
func printsAsShown(t *testing.T, out string, pages ...string) {
	t.Helper()
	for _, page := range pages {
		printsBlocks(t, out, page, codeBlocks(t, page, "text"))
	}
}

// printsBlocks checks that out has each line of some text blocks of a page. An ellipsis stands for any text.
func printsBlocks(t *testing.T, out, page string, blocks []string) {
	t.Helper()
	printed := outputShape(out)
	for line := range strings.Lines(strings.Join(blocks, "\n")) {
		for piece := range strings.SplitSeq(line, "…") {
			if !strings.Contains(printed, outputShape(piece)) {
				t.Errorf("%s shows %q, which its commands have not printed", page, piece)
			}
		}
	}
}

// outputShape removes what differs between runs: the widths of columns, and numbers such as heights and times. It
// keeps amounts of euros, which show whether a page fits the pages before it.
func outputShape(text string) string {
	text = dottedNumbers.ReplaceAllStringFunc(text, func(number string) string {
		if euroAmount.MatchString(number) {
			return number
		}
		return numbers.ReplaceAllString(number, "0")
	})
	return strings.TrimSpace(spaces.ReplaceAllString(text, " "))
}

// posnetDir returns a directory for PATH, in which the test program is named posnet.
func posnetDir(t *testing.T) string {
	t.Helper()
	bin := t.TempDir()
	script := "#!/bin/sh\n" + clitest.AsPosnet + "=1 exec " + terminal.Command(os.Args[0]) + ` "$@"` + "\n"
	if err := os.WriteFile(filepath.Join(bin, "posnet"), []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	return bin
}
