package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"
)

// scripts are the shell scripts below a heading of a page of the manual, up to the next heading of any kind.
func scripts(t *testing.T, page, heading string) (all []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repository, "docs", page))
	must(t, err)
	_, below, _ := strings.Cut(string(text), "\n"+heading+"\n")
	below, _, _ = strings.Cut(below, "\n##")
	below = strings.ReplaceAll(below, "\n   ```", "\n```") // in a numbered list
	for _, block := range strings.Split(below, "\n```sh\n")[1:] {
		body, _, _ := strings.Cut(block, "\n```")
		all = append(all, body)
	}
	if len(all) == 0 {
		t.Fatalf("%s has no script below %q", page, heading)
	}
	return all
}

var names = regexp.MustCompile(`NAMESPACE=\S+ NETWORK=\S+`)

// typed runs a script of the manual as a user would, for this network and in its namespace. It returns what
// the script has printed.
func (n *network) typed(dir, script string) string {
	n.t.Helper()
	kubectl := os.Getenv("POSNET_TEST_KUBECTL")
	if kubectl == "" {
		kubectl = "kubectl"
	}
	kubectl, err := exec.LookPath(kubectl)
	must(n.t, err)
	config, err := clientcmd.LoadFromFile(os.Getenv("POSNET_TEST_KUBECONFIG"))
	must(n.t, err)
	config.Contexts[config.CurrentContext].Namespace = n.namespace
	kubeconfig := filepath.Join(n.t.TempDir(), "kubeconfig")
	must(n.t, clientcmd.WriteToFile(*config, kubeconfig))
	script = names.ReplaceAllString(script, "NAMESPACE="+n.namespace+" NETWORK="+n.name)
	ctx, cancel := context.WithTimeout(n.t.Context(), patience)
	defer cancel()
	command := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	// What a script leaves in the background, such as a port-forward, holds its output open: a failure is told all the same.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGKILL) }
	command.WaitDelay = time.Second
	command.Dir = dir
	command.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig, "PATH="+filepath.Dir(kubectl)+":"+filepath.Dir(n.posnet)+":"+os.Getenv("PATH"))
	out, err := command.CombinedOutput()
	if err != nil {
		n.t.Fatalf("%v\n%s\nprinted\n%s", err, script, out)
	}
	return string(out)
}
