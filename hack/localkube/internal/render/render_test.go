package render

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/localkube/internal/layout"
	"github.com/posnet/posnet/hack/localkube/internal/netplan"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the goldens")

func input(t *testing.T) Input {
	t.Helper()
	plan, err := netplan.Choose(nil)
	if err != nil {
		t.Fatal(err)
	}
	return Input{Layout: layout.New("/repo"), Plan: plan, CNIBin: "/usr/lib/cni", Snapshotter: "overlayfs", EnforceOwnerReferences: true}
}

func golden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *rewrite {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(want) != got {
		t.Errorf("%s differs from its golden (go test -rewrite rewrites it):\n%s", name, got)
	}
}

func TestConfigurationMatchesItsGoldens(t *testing.T) {
	t.Parallel()
	files, err := Files(input(t))
	if err != nil {
		t.Fatal(err)
	}
	for path, text := range files {
		golden(t, filepath.Base(path), text)
	}
}

func TestCommandLinesMatchTheirGolden(t *testing.T) {
	t.Parallel()
	data, err := json.MarshalIndent(Servers(input(t), "/usr/bin/containerd"), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	golden(t, "servers.json", string(data)+"\n")
}

// The goldens of a cluster with workers have only the lines that one machine does not have.
func TestSeveralMachinesMatchTheirGoldens(t *testing.T) {
	t.Parallel()
	one := input(t)
	golden(t, "network.txt", strings.Join(slices.Concat(Link(one, 42), Network(one)), "\n")+"\n")

	known := describe(t, one)
	for _, worker := range []string{"", "machine-2"} {
		in := input(t)
		in.Layout, in.Plan = in.Layout.Of(worker), in.Plan.WithMachines(3)
		differing := slices.DeleteFunc(describe(t, in), func(line string) bool { return slices.Contains(known, line) })
		golden(t, "three-"+in.Layout.Node()+".txt", strings.Join(differing, "\n")+"\n")
	}
}

// describe returns all that a machine runs with, each line after the name of its file or server.
func describe(t *testing.T, in Input) (lines []string) {
	t.Helper()
	files, err := Files(in)
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range slices.Sorted(maps.Keys(files)) {
		for line := range strings.Lines(files[path]) {
			lines = append(lines, filepath.Base(path)+": "+strings.TrimSpace(line))
		}
	}
	for _, server := range Servers(in, "/usr/bin/containerd") {
		for _, arg := range server.Args {
			lines = append(lines, server.Name+": "+arg)
		}
	}
	return slices.Concat(lines, Link(in, 42), Network(in))
}

func TestAWorkerHasFilesAndAnIdentityOfItsOwn(t *testing.T) {
	t.Parallel()
	in := input(t)
	in.Layout, in.Plan = in.Layout.Of("machine-2"), in.Plan.WithMachines(2)
	files, err := Files(in)
	if err != nil {
		t.Fatal(err)
	}
	kubeconfigs, err := Kubeconfigs(in, map[string][]byte{"machine-2.key": []byte("key")})
	if err != nil {
		t.Fatal(err)
	}

	maps.Copy(files, kubeconfigs)
	for path := range files {
		if !strings.HasPrefix(path, "/var/lib/posnet-localkube/machines/machine-2/") {
			t.Errorf("a worker writes %s", path)
		}
	}
	if got := files[in.Layout.Config("kubelet.kubeconfig")]; !strings.Contains(got, "client-key-data: a2V5\n") {
		t.Errorf("the kubelet lacks the worker's key:\n%s", got)
	}
}

func TestEveryClientGetsItsOwnCertificate(t *testing.T) {
	t.Parallel()
	in := input(t)
	pki := map[string][]byte{"ca.crt": []byte("authority")}
	for _, user := range []string{"controller-manager", "scheduler", "proxy", "kubelet", "coredns", "admin"} {
		pki[user+".crt"], pki[user+".key"] = []byte("certificate of "+user), []byte("key of "+user)
	}
	files, err := Kubeconfigs(in, pki)
	if err != nil {
		t.Fatal(err)
	}
	if len(files) != 6 {
		t.Fatalf("%d kubeconfigs, want 6", len(files))
	}
	golden(t, "kubeconfig", files["/repo/.localkube/kubeconfig"])
	seen := map[string]string{}
	for path, text := range files {
		for line := range strings.Lines(text) {
			if !strings.Contains(line, "client-key-data") {
				continue
			}
			if other, ok := seen[line]; ok {
				t.Errorf("%s and %s share a key", path, other)
			}
			seen[line] = path
		}
	}
}

func TestNoUnixSocketPathIsTooLong(t *testing.T) {
	t.Parallel()
	l := input(t).Layout.Of("machine-16")
	// containerd puts a shim's socket under /run/containerd/s/ with a 64 digit name, which is why Run is bound there.
	for _, path := range []string{l.Containerd(), "/run/containerd/s/" + strings.Repeat("f", 64)} {
		if len(path) > 107 {
			t.Errorf("%s has %d bytes; a unix socket's path ends at 107", path, len(path))
		}
	}
}
