package scripts_test

import (
	"path/filepath"
	"strings"
	"testing"
)

// Stand-ins that make a machine: what each does when it is called.
var (
	rootOnDebian = map[string]string{
		"uname": `[ "$1" = -s ] && echo Linux || echo x86_64`, "id": "echo 0", "apt-get": "exit 0", "go": "exit 0",
		"unshare": "exit 0", "findmnt": "exit 0", "setpriv": "echo Capability bounding set: net_admin,sys_admin",
	}
	docker   = map[string]string{"docker": "exit 0"}
	noEngine = map[string]string{"docker": "exit 1"}
	macOS    = map[string]string{"uname": `[ "$1" = -s ] && echo Darwin || echo arm64`, "id": "echo 501"}
)

func TestTheClusterIsChosenByWhatTheMachineHas(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		machine []map[string]string
		asked   string // CLUSTER
		up      string // what was brought up before
		want    string // nothing: no cluster can work
		says    string
	}{
		"Docker":                 {machine: []map[string]string{docker}, want: "kind"},
		"Docker on macOS":        {machine: []map[string]string{macOS, docker}, want: "kind"},
		"macOS without Docker":   {machine: []map[string]string{macOS}, says: "Install and start Docker"},
		"Docker, root on Debian": {machine: []map[string]string{rootOnDebian, docker}, want: "kind"},
		"root on Debian":         {machine: []map[string]string{rootOnDebian}, want: "embedded", says: "docker is not installed"},
		"root on Debian, Docker without an engine": {machine: []map[string]string{rootOnDebian, noEngine}, want: "embedded", says: "no Docker engine answers"},
		"nothing":                                           {machine: []map[string]string{{"uname": "echo Plan9"}}, says: "embedded: it needs Linux"},
		"the embedded one is asked for":                     {machine: []map[string]string{rootOnDebian, docker}, asked: "embedded", want: "embedded"},
		"kind is asked for where it cannot work":            {machine: []map[string]string{rootOnDebian}, asked: "kind", says: "docker is not installed"},
		"something else is asked for":                       {machine: []map[string]string{rootOnDebian}, asked: "k3s", says: "want embedded, kind, current or none"},
		"the embedded one is up":                            {machine: []map[string]string{rootOnDebian, docker}, up: "embedded", want: "embedded"},
		"kind was up and Docker has ended":                  {machine: []map[string]string{rootOnDebian, noEngine}, up: "kind", want: "embedded"},
		"the current context was used and is not asked for": {machine: []map[string]string{docker}, up: "current production", want: "kind"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tree := t.TempDir()
			if c.up != "" {
				write(t, filepath.Join(tree, ".localkube", "cluster"), c.up)
			}
			got, said, err := sourced(t, tree, `choose_cluster; echo "$CLUSTER"`, []string{"CLUSTER=" + c.asked}, c.machine...)
			if got != c.want || (err == nil) != (c.want != "") || !strings.Contains(said, c.says) {
				t.Errorf("chose %q (%v), want %q; it reported, where %q was to be in it:\n%s", got, err, c.want, c.says, said)
			}
		})
	}
}

// kubectlVersion begins a stand-in for kubectl.
const kubectlVersion = `if [ "$1" = version ]; then echo "Client Version: v1.34.3"; exit; fi
`

// A stand-in for kind that records what it is asked to do, and remembers whether a cluster is there.
const recordingKind = `if [ "$1" = version ]; then echo "kind v0.34.0 go1.26.6 linux/amd64"; exit; fi
echo "$*" >>"$HOME/kind"
case "$1 $2" in
  "get clusters") if [ -f "$HOME/up" ]; then echo posnet; fi ;;
  "create cluster") : >"$HOME/up" ;;
  "delete cluster") rm "$HOME/up" ;;
esac`

func TestKindGetsTheVersionAndComesDownAgain(t *testing.T) {
	t.Parallel()
	tree := t.TempDir()
	machine := []map[string]string{docker, {"kind": recordingKind, "kubectl": kubectlVersion}}
	out, said, err := sourced(t, tree, `
choose_cluster
cluster_up
cluster_up
cat .localkube/cluster
(KUBERNETES_VERSION=2.0.0 cluster_up) || echo refused
cluster_down
[[ ! -e .localkube ]] || echo left
grep -v "get clusters" "$HOME/kind"`, []string{"KUBERNETES_VERSION=v1.0.0"}, machine...)
	if err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	kubeconfig := filepath.Join(tree, ".localkube", "kubeconfig-kind")
	want := strings.Join([]string{
		"kind",
		"refused",
		"create cluster --name posnet --config hack/kind.yaml --image kindest/node:v1.0.0 --kubeconfig " + kubeconfig + " --wait 180s",
		"export kubeconfig --name posnet --kubeconfig " + kubeconfig,
		"export kubeconfig --name posnet --kubeconfig " + kubeconfig,
		"delete cluster --name posnet",
	}, "\n")
	if out != want {
		t.Errorf("got\n%s\nwant\n%s\nit reported\n%s", out, want, said)
	}
	if !strings.Contains(said, "not created from kindest/node:v2.0.0: make down CLUSTER=kind") {
		t.Errorf("it did not report what to do about another version:\n%s", said)
	}
}

// A stand-in for Docker that records what it is asked to do, knows the id of an image, and exports exported-posnet.
const recordingDocker = `echo "$*" >>"$HOME/docker"
if [ "$1 $2" = "image inspect" ]; then echo sha256:0123456789abcdef; fi
while [ $# -gt 0 ]; do
  if [ "$1" = --output ]; then mkdir -p "$2"; cat "$(command -v exported-posnet)" >"$2/posnet"; chmod 755 "$2/posnet"; fi
  shift
done`

func TestWithDockerTheImageIsBuiltAndLoadedWithoutGo(t *testing.T) {
	t.Parallel()
	out, said, err := sourced(t, t.TempDir(), `
choose_cluster
build_image
cluster_load
sed "s/docker-$$/docker-PID/" "$HOME/docker"
cat "$HOME/kind"`, []string{"VERSION=v1", "REVISION=abc"}, macOS, withKind, map[string]string{"go": "exit 1"})
	if err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	want := strings.Join([]string{
		"info",
		"--version",
		"buildx version",
		"build --progress plain --build-arg GOPROXY --build-arg VERSION=v1 --build-arg REVISION=abc --tag localhost/posnet:new .",
		"image inspect --format {{.Id}} localhost/posnet:new",
		"tag localhost/posnet:new localhost/posnet:dev-0123456789ab",
		"build --progress plain --build-arg GOPROXY --build-arg VERSION=v1 --build-arg REVISION=abc --platform darwin/arm64 --target cli --output bin/.docker-PID .",
		"load docker-image localhost/posnet:dev-0123456789ab --name posnet",
	}, "\n")
	if out != want {
		t.Errorf("got\n%s\nwant\n%s\nit reported\n%s", out, want, said)
	}
}

func TestTheNameOfAnImageIsSplitAsRegistriesReadIt(t *testing.T) {
	t.Parallel()
	for ref, want := range map[string]string{
		"registry.example/posnet:v1":             "registry.example/posnet v1",
		"registry.example:5000/posnet:v1":        "registry.example:5000/posnet v1",
		"registry.example:5000/posnet@sha256:12": "registry.example:5000/posnet sha256:12",
		"registry.example/posnet:v1@sha256:12":   "registry.example/posnet sha256:12",
		"registry.example:5000/posnet":           "",
	} {
		out, said, err := sourced(t, t.TempDir(), `read_image_ref; echo "$IMAGE_REPOSITORY $IMAGE_TAG"`, []string{"IMAGE_REF=" + ref}, docker)
		if out != want || (err == nil) != (want != "") {
			t.Errorf("%s became %q, want %q: %v\n%s", ref, out, want, err, said)
		}
	}
}

func TestDockerGetsTheProxyOfGo(t *testing.T) {
	t.Parallel()
	machine := map[string]string{"go": "echo https://mirror.example", "docker": `echo "$GOPROXY" >"$HOME/proxy"`}
	out, _ := succeeds(t, `docker_build; cat "$HOME/proxy"`, nil, machine)
	contains(t, out, "https://mirror.example")
	contains(t, read(t, repository+"/Dockerfile"), "\nARG GOPROXY\n")
}

func TestOnLinuxDockerCompilesOnlyWithoutAUsableGo(t *testing.T) {
	t.Parallel()
	const commands = `build_image_tar() { echo host; }; build_image_docker() { echo docker; }; CLUSTER=kind build_image`
	for goDoes, want := range map[string]string{"exit 0": "host", "exit 1": "docker"} {
		if out, _ := succeeds(t, commands, nil, rootOnDebian, map[string]string{"go": goDoes}); out != want {
			t.Errorf("if go ends with %q, the image is built by %q, want %q", goDoes, out, want)
		}
	}
}

func TestControlGroupsOfVersion2MustBeDelegated(t *testing.T) {
	t.Parallel()
	onlyVersion2 := map[string]string{"findmnt": `[ "$2" != cgroup ] && echo "$PWD"`}
	const machine = "echo 1 >cgroup.procs; echo cpuset cpu io memory pids >cgroup.controllers\n"
	for change, want := range map[string]string{
		"":                                     "embedded",
		"touch cgroup.type":                    "none",
		"touch cgroup.type; : >cgroup.procs":   "embedded",
		"echo memory pids >cgroup.controllers": "none",
	} {
		out, _ := succeeds(t, machine+change+"\nchoose_cluster_or_none; echo $CLUSTER", nil, rootOnDebian, onlyVersion2)
		if out != want {
			t.Errorf("after %q it chose %q, want %q", change, out, want)
		}
	}
}
