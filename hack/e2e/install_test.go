package e2e

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/keys"
)

// The manual's commands install the operator without Helm, and remove it again. The test is not parallel, because it
// replaces the operator.
func TestTheOperatorIsInstalledAndRemovedWithKubectl(t *testing.T) {
	onlyInFull(t)
	needsCluster(t)
	e, err := prepare()
	must(t, err)
	checkout := e.configForImage(t)
	must(t, e.uninstall(t.Context()))
	t.Cleanup(func() {
		// Helm refuses to install over what a failure has left.
		_, err := kubectl("delete", "--ignore-not-found", "-k", filepath.Join(checkout, "config/default"))
		must(t, err)
		must(t, e.install())
	})

	n := e.apply(t, e.namespace(t), small(t, v1alpha1.DeleteData))
	n.typed(checkout, scripts(t, "install.md", "## With kubectl")[0])
	n.ready()
	pods := n.pods()

	n.typed(checkout, scripts(t, "install.md", "## Remove the operator")[1])
	faucet, _ := n.faucet()
	_, err = pay(t.Context(), n.node(0), faucet, keys.FromSeed([32]byte{7}).Public(), 1)
	must(t, err)
	if now := n.pods(); !slices.Equal(now, pods) {
		t.Errorf("the pods were %q with the operator, and are %q", pods, now)
	}
}

// The chart's notes lead to a ready network, also if the context has another namespace. The test is not parallel,
// because that network requests the default resources.
func TestTheNotesOfTheChartCreateANetwork(t *testing.T) {
	onlyInFull(t)
	needsCluster(t)
	e, err := prepare()
	must(t, err)
	n := &network{env: e, t: t, namespace: e.namespace(t), name: "demo", urls: map[int]string{}}
	out, err := run(t.Context(), e.helm, "install", "notes", repository+"/charts/posnet", "--dry-run=client",
		"--kubeconfig", os.Getenv("POSNET_TEST_KUBECONFIG"), "--namespace", n.namespace,
		"--set", "crds.install=false,commonLabels.team=ledger")
	must(t, err)

	_, notes, _ := strings.Cut(out, "\nNOTES:\n")
	elsewhere := &network{env: e, t: t, namespace: "default"}
	for block := range strings.SplitSeq(notes, "\n\n") {
		if strings.HasPrefix(block, "kubectl wait") {
			n.ready() // a slow machine may need more time than the notes allow
		}
		if strings.HasPrefix(block, "kubectl ") && !strings.Contains(block, "port-forward") { // which never ends
			elsewhere.typed(t.TempDir(), block)
		}
	}
	n.ready()
}

// configForImage returns a directory with a copy of config that names the image under test. It leaves out the CRD: Helm
// could not change its fields in later tests if kubectl owned them too.
func (e *env) configForImage(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	must(t, os.CopyFS(filepath.Join(dir, "config"), os.DirFS(filepath.Join(repository, "config"))))

	file := filepath.Join(dir, "config/default/kustomization.yaml")
	text, err := os.ReadFile(file)
	must(t, err)
	repository, tag, _ := strings.CutLast(e.image, ":")
	image := "newName: " + repository + "\n  newTag: '" + tag + "'"
	edited := strings.NewReplacer("newTag: dev", image, "- ../crd\n", "").Replace(string(text))
	must(t, os.WriteFile(file, []byte(edited), 0o600))
	return dir
}
