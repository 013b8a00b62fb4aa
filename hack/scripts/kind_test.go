package scripts_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// withKind is a machine on which `make up` succeeds with kind.
var withKind = map[string]string{
	"docker":          recordingDocker,
	"kind":            recordingKind,
	"kubectl":         forwardingKubectl,
	"helm":            `if [ "$1" = version ]; then echo v4.2.0; else echo "$*" >>"$HOME/helm"; fi`,
	"df":              `printf 'header\ndisk 0 0 99000000\n'`,
	"exported-posnet": issuingPosnet,
}

const issuingPosnet = `case "$1 $2" in
  "devnet scene") mkdir -p "$5"; echo "pos1bank Bank" >"$5/names.txt"; printf 'Bank paid Acme\nposnet tx approve\n' ;;
  "query blocks") echo '{"blocks": [{"height": 8, "txCount": 0}, {"height": 7, "txCount": 1}], "height": 8}' ;;
esac`

const forwardingKubectl = kubectlVersion + `case "$*" in
  *port-forward*) echo "Forwarding from 127.0.0.1:1 -> 8050" ;;
  *.status.height*) echo 7 ;;
  *"get pods"*) echo "operator ImagePullBackOff" ;;
  *"get events"*) echo "Failed to pull image" ;;
  "apply "*) cat >>"$HOME/applied" ;;
esac`

func TestMissingPartsOfDockerAreNamed(t *testing.T) {
	t.Parallel()
	for want, docker := range map[string]string{
		"permission denied":     `printf 'ERROR: permission denied\nerrors pretty printing info\n' >&2; exit 1`,
		"older than version 23": "echo Docker version 20.10.24",
		"install docker-buildx": `[ "$1" != buildx ]`,
	} {
		out, _ := succeeds(t, "why_not_kind", nil, map[string]string{"docker": docker})
		contains(t, out, want)
	}
}

func TestKindAndKubectlHaveTheSamePinnedVersion(t *testing.T) {
	t.Parallel()
	out, _ := succeeds(t, `
CLUSTER=kind cluster_up
CLUSTER=kind KUBERNETES_VERSION="$KIND_KUBERNETES" cluster_up # asking for the default is no conflict
cat "$HOME/kind"
rm "$(command -v kubectl)"
tool kubectl >/dev/null
cat "$HOME/fetched"`, nil, withKind, servingCurl(sumOfProgram))

	image := regexp.MustCompile(`--image kindest/node:(v[0-9.]+)@sha256:[0-9a-f]{64} `).FindStringSubmatch(out)
	if image == nil {
		t.Fatalf("the node image is not pinned by digest:\n%s", out)
	}
	contains(t, out, "https://dl.k8s.io/release/"+image[1]+"/")
}

func TestAStoppedKindNodeIsStartedAndAwaited(t *testing.T) {
	t.Parallel()
	slowAPI := map[string]string{
		"kubectl": kubectlVersion + `[ -f "$HOME/asked" ] || { touch "$HOME/asked"; exit 1; }; echo "answered $*" >>"$HOME/docker"`,
	}
	out, _ := succeeds(t, `touch "$HOME/up"; CLUSTER=kind cluster_up; cat "$HOME/docker"`, nil, withKind, slowAPI)
	contains(t, out, "start posnet-control-plane\nanswered get --raw /readyz")
}

func TestUpWaitsForTheAPIWhenReadyIsStale(t *testing.T) {
	t.Parallel()
	restarting := map[string]string{"exported-posnet": `case "$1" in
  query | tx) [ -f "$HOME/asked" ] || { touch "$HOME/asked"; echo "connection refused" >&2; exit 1; } ;;
esac
` + issuingPosnet}
	out, said := succeeds(t, `touch "$HOME/up"; hack/scripts/up.sh`, nil, withKind, restarting)
	contains(t, said, "waiting for the API")
	lacks(t, said, "refused")
	contains(t, out, "Three commands to try next")
}

func TestUpEndsWithTheCompaniesAndDownRemovesTheirKeys(t *testing.T) {
	t.Parallel()
	out, _ := succeeds(t, `hack/scripts/up.sh; cat "$HOME/applied"; hack/scripts/down.sh; [ ! -e "$DEMO_FILES" ]`, nil, withKind)
	contains(t, out, "Bank paid Acme\n\nIt took", "8050 & sleep 2\n  posnet tx approve\n", "  - {address: pos1bank, name: Bank}")
}

func TestUpLeavesAPathAloneThatHasAllPrograms(t *testing.T) {
	t.Parallel()
	out, _ := succeeds(t, `hack/scripts/up.sh`, nil, withKind, map[string]string{"posnet": "", "kubectl-posnet": ""})
	lacks(t, out, "export PATH=")
}

func TestABuildShowsHowMuchOfItIsDone(t *testing.T) {
	t.Parallel()
	compiler := map[string]string{"go": `case "$GOFLAGS" in
  *-n*) for _ in 1 2 3 4; do printf '#\n/go/tool/compile -o x\n'; done >&2 ;;
  *) echo example.org/a >&2 ;;
esac`}
	out, _ := succeeds(t, `
go_build_counted . >log 2>&1
progress log
printf '%s\n' "#8 0.1 go: downloading example.org/a" >log
progress log
printf '%s\n' "#9 1.5 packages to compile: 3" "#10 1.6 packages to compile: 2" "#9 2.0 fmt" "" "#10 2.1 net/url" >>log
progress log`, nil, compiler)
	if want := "25 % (1 of 4 packages)\n#8 0.1 go: downloading example.org/a\n40 % (2 of 5 packages)"; out != want {
		t.Errorf("got\n%s\nwant\n%s", out, want)
	}
}

func TestTheProgramIsReplacedAndNeverWrittenInPlace(t *testing.T) {
	t.Parallel()
	out, _ := succeeds(t, `
mkdir bin
echo old >bin/posnet
ln bin/posnet running
build_cli_docker
bin/kubectl-posnet
cat running
echo bin/.docker*`, nil, withKind, map[string]string{"exported-posnet": "echo new"})
	if want := "new\nold\nbin/.docker*"; out != want {
		t.Errorf("got\n%s\nwant\n%s", out, want)
	}
}

func TestUpExplainsAFailedInstallation(t *testing.T) {
	t.Parallel()
	failing := map[string]string{"helm": `[ "$1" = version ] && echo v4.2.0`}
	_, said, err := sourced(t, t.TempDir(), "hack/scripts/up.sh", nil, withKind, failing)
	if err == nil {
		t.Error("make up succeeded without the operator")
	}
	contains(t, said, "ImagePullBackOff", "Failed to pull image", "KEEP_CLUSTER=1")
}

func TestANumericImageTagStaysAString(t *testing.T) {
	t.Parallel()
	variables := []string{"IMAGE_REF=registry.example/posnet:42"}
	out, _ := succeeds(t, `hack/scripts/up.sh >&2; cat "$HOME/helm"`, variables, withKind)
	contains(t, out, "--set-string image.tag=42 ")
}

func TestDownRemovesOnlyTheImagesOfUp(t *testing.T) {
	t.Parallel()
	images := map[string]string{"docker": `case "$1 $2" in
  "image ls") printf 'localhost/posnet:%s\n' new dev-0123456789ab dev v1.2.0 ;;
  "image rm") echo "$3" >>"$HOME/removed" ;;
esac`}
	out, said := succeeds(t, `touch "$HOME/up"; hack/scripts/down.sh; cat "$HOME/removed"`, nil, withKind, images)
	if want := "localhost/posnet:new\nlocalhost/posnet:dev-0123456789ab"; out != want {
		t.Errorf("removed\n%s\nwant\n%s", out, want)
	}
	contains(t, said, "kindest/node", "the network kind")
}

func TestAnOldKindIsNotUsed(t *testing.T) {
	t.Parallel()
	for version, fetched := range map[string]bool{
		"v0.9.0": true, "v0.25.0": true, "v0.33.0": true, "v0.34.0": false, "v0.100.0": false, "v1.0.0": false,
	} {
		installed := map[string]string{"kind": "echo kind " + version + " go1.26.6 linux/amd64"}
		out, _ := succeeds(t, "tool kind", nil, installed, servingCurl(sumOfProgram))
		if strings.Contains(out, "/posnet/programs/") != fetched {
			t.Errorf("with kind %s on PATH, it chose %s", version, out)
		}
	}
}

func TestAFetchedKubectlIsFoundByItsName(t *testing.T) {
	t.Parallel()
	succeeds(t, `PATH="$(dirname "$(tool kubectl)"):$PATH"; have kubectl`, nil, servingCurl(sumOfProgram))
}

func TestKindGetsFourWorkersAndKeepsThem(t *testing.T) {
	t.Parallel()
	kubectl := map[string]string{"kubectl": kubectlVersion + `echo "$*" >>"$HOME/kubectl"`}
	out, said := succeeds(t, `
cluster_up
cluster_up
! (MACHINES=1 cluster_up)
! (MACHINES=3 cluster_up)
cluster_down
[[ ! -e .localkube ]]
cat "$HOME"/{kind,docker,kubectl}`, []string{"CLUSTER=kind", "MACHINES=4"}, withKind, kubectl)

	contains(t, out, "--config hack/kind-machines.yaml",
		"start posnet-control-plane posnet-worker posnet-worker2 posnet-worker3 posnet-worker4\n",
		"wait --for=condition=Ready nodes --all", "-n kube-system patch deployment coredns",
		"-n local-path-storage patch deployment local-path-provisioner")
	contains(t, said, "not created with MACHINES=1", "has 1 or 4 machines")
}

func TestTheKindClustersDifferOnlyInFourWorkersWithZones(t *testing.T) {
	t.Parallel()
	type config struct {
		Nodes   []struct{ Labels map[string]string }
		Patches []string `yaml:"kubeadmConfigPatches"`
	}
	one, four := readYAML[config](t, "../hack/kind.yaml"), readYAML[config](t, "../hack/kind-machines.yaml")
	if !slices.Equal(one.Patches, four.Patches) {
		t.Errorf("the patches differ:\n%s\n%s", one.Patches, four.Patches)
	}

	var zones []string
	for _, node := range four.Nodes {
		zones = append(zones, node.Labels["topology.kubernetes.io/zone"])
	}
	if want := []string{"", "zone-1", "zone-2", "zone-3", "zone-4"}; !slices.Equal(zones, want) {
		t.Errorf("the zones are %q, want %q", zones, want)
	}
}

func TestTheLastCommandsOfUpRunBelowAPathWithASpace(t *testing.T) {
	t.Parallel()
	tree := t.TempDir() + "/My Projects"
	const commands = `eval "$(hack/scripts/up.sh | grep '^  export')"; echo "$KUBECONFIG"; command -v kubectl-posnet`
	out, said, err := sourced(t, tree, commands, nil, withKind)
	if err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	contains(t, out, tree+"/.localkube/kubeconfig-kind", tree+"/bin/kubectl-posnet")
}

func TestTheDemoDoesNotWaitForTheAdmissionOfOwnerReferences(t *testing.T) {
	t.Parallel()
	out, _ := succeeds(t, `hack/scripts/up.sh; cat "$HOME/kind" .localkube/kind.yaml`, nil, withKind)
	contains(t, out, "--config .localkube/kind.yaml", "NodeRestriction")
	lacks(t, out, "OwnerReferencesPermissionEnforcement")
}
