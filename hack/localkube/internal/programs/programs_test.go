package programs

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/localkube/internal/build"
	"github.com/posnet/posnet/hack/localkube/internal/progress"
)

// fixture is a store with an empty cache, whose pause program is built already and whose releases cannot be reached.
type fixture struct {
	Store
	t      *testing.T
	report *progress.Reporter
	output string // file of what is shown
	path   string // the only directory on PATH with package managers
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	root := t.TempDir()
	f := &fixture{t: t, output: filepath.Join(root, "output"), path: filepath.Join(root, "path")}
	// Port 1 of loopback has no listener.
	f.Releases = Releases{"http://127.0.0.1:1", "http://127.0.0.1:1", "http://127.0.0.1:1", "http://127.0.0.1:1"}
	f.Version = Version{"1.2.3", true}
	f.Cache = filepath.Join(root, "cache")
	f.Builder = build.Builder{Source: "../..", Cache: f.Cache}
	for _, dir := range []string{f.Cache, f.path} {
		if err := os.Mkdir(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	pause, err := f.Builder.Path(build.Pause)
	if err != nil {
		t.Fatal(err)
	}
	write(t, pause, "pause")
	out, err := os.Create(f.output)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { out.Close() })
	f.report = progress.New(out)
	t.Setenv("PATH", f.path+":/usr/bin:/bin")
	for _, m := range managers {
		if _, err := os.Stat("/usr/bin/" + m.name); err == nil {
			t.Skipf("%s is in /usr/bin and would be found", m.name)
		}
	}
	return f
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
}

// manager puts a package manager on PATH that is a shell script.
func (f *fixture) manager(name, script string) {
	write(f.t, filepath.Join(f.path, name), "#!/bin/sh\n"+script)
}

// shown is all that was reported.
func (f *fixture) shown() string {
	text, err := os.ReadFile(f.output)
	if err != nil {
		f.t.Fatal(err)
	}
	return string(text)
}

// empty fails the test if anything is left in the cache but the lock and the pause program.
func (f *fixture) empty() {
	f.t.Helper()
	entries, err := os.ReadDir(f.Cache)
	if err != nil {
		f.t.Fatal(err)
	}
	for _, entry := range entries {
		if entry.Name() != "lock" && !strings.HasPrefix(entry.Name(), "pause-") {
			f.t.Errorf("%s is left in the cache", entry.Name())
		}
	}
}

// making is a script that makes all programs in $bin, each with the arguments of the package manager as its text.
var making = `mkdir -p "$bin"; for p in ` + strings.Join(Names, " ") + `; do echo "$@" >"$bin/$p"; done`

func TestEveryPackageManagerInstallsOnceWhatIsMissing(t *testing.T) {
	for name, bin := range map[string]string{"micromamba": `$4/bin`, "mamba": `$4/bin`, "conda": `$4/bin`, "pixi": `$PIXI_HOME/envs/localkube/bin`} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.manager(name, "bin="+bin+"\n"+making)
			set, err := f.Ensure(t.Context(), f.report)
			if err != nil {
				t.Fatal(err)
			}
			for _, program := range Names {
				text, err := os.ReadFile(filepath.Join(set.Dir, program))
				if err != nil || !strings.Contains(string(text), "--channel conda-forge kubernetes-server=1.2.3") {
					t.Errorf("%s: %q, %v", program, text, err)
				}
			}
			f.manager(name, "exit 1")
			if again, err := f.Ensure(t.Context(), f.report); err != nil || again != set {
				t.Errorf("the second time: %v, %v; want what is there", again, err)
			}
		})
	}
}

func TestWithoutAChoiceThePackageManagerInstallsTheNewestPackage(t *testing.T) {
	f := newFixture(t)
	f.Version = Version{Number: defaultVersion}
	f.manager("micromamba", "bin=$4/bin\n"+making)
	set, err := f.Ensure(t.Context(), f.report)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(set.Dir, "kubelet"))
	if err != nil || !strings.Contains(string(text), "kubernetes-server="+newestPackaged) {
		t.Errorf("installed with %q, %v; want version %s", text, err, newestPackaged)
	}

	f.Version.Chosen = true
	if _, missing, err := f.find(); err != nil || !missing {
		t.Errorf("missing=%v, %v; the older package must not pass for a chosen %s", missing, err, defaultVersion)
	}
}

func TestAPackageManagerThatFailsIsQuotedInFewLines(t *testing.T) {
	for name, c := range map[string]struct{ output, want string }{
		"micromamba": {`Resolving Environment Starting
error    libmamba Could not solve for environment specs
    The following package could not be installed
    └─ kubernetes-server =1.2.3 * does not exist (perhaps a typo or a missing channel).
critical libmamba Could not solve for environment specs`, "kubernetes-server =1.2.3 * does not exist"},
		"conda": {`Solving environment: ...working... failed

PackagesNotFoundInChannelsError: The following packages are not available from current channels:

  - kubernetes-server=1.2.3

Current channels:`, "not available from current channels: - kubernetes-server=1.2.3"},
		"pixi": {` WARN Couldn't install localkube
  × failed to solve the environment
  ╰─▶ Cannot solve the request because of: No candidates were found for
      kubernetes-server 1.2.3.*.`, "No candidates were found for kubernetes-server 1.2.3"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.manager(name, "cat <<'EOF' >&2\n"+c.output+"\nEOF\nexit 1")
			_, err := f.Ensure(t.Context(), f.report)
			if err == nil || !strings.Contains(err.Error(), "list the versions that exist") {
				t.Errorf("error %v, want one that says how to list the versions", err)
			}
			if shown := f.shown(); !strings.Contains(shown, c.want) || strings.Contains(shown, "compile") {
				t.Errorf("shown:\n%s", shown)
			}
			f.empty()
		})
	}
}

func TestAnInterruptedInstallationLeavesNothing(t *testing.T) {
	f := newFixture(t)
	ctx, cancel := context.WithCancel(t.Context())
	started := filepath.Join(f.path, "started")
	f.manager("micromamba", `mkdir -p "$4/bin"; echo half >"$4/bin/etcd"; mkfifo "`+started+`.pipe"; : >"`+started+`.pipe"; exec sleep 1000`)
	go func() {
		defer cancel()
		for {
			if file, err := os.Open(started + ".pipe"); err == nil { // which waits for the script to open it too
				file.Close()
				return
			}
		}
	}()
	if _, err := f.Ensure(ctx, f.report); !errors.Is(err, context.Canceled) {
		t.Errorf("error %v, want that it was interrupted", err)
	}
	f.empty()
}

func TestWithoutACompilerTheReasonNamesEveryWay(t *testing.T) {
	f := newFixture(t)
	f.Version = Version{Number: "1.2.3"} // the default, so that the compiled version would do
	t.Setenv("PATH", f.path)
	_, err := f.Ensure(t.Context(), f.report)
	for _, want := range []string{"none of micromamba, mamba, conda and pixi", "127.0.0.1:1", "https://go.dev/dl"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v\nwant one with %q", err, want)
		}
	}
	f.empty()
}

func TestCompilingIsAnnouncedWithItsReasonsItsTimeAndWhatIsFaster(t *testing.T) {
	f := newFixture(t)
	f.Version = Version{Number: "1.2.3"}
	f.manager("go", "echo no module proxy >&2; exit 1")
	_, err := f.Ensure(t.Context(), f.report)
	if err == nil || !strings.Contains(err.Error(), "no module proxy") {
		t.Errorf("error %v, want that of the compiler", err)
	}
	shown := f.shown()
	announced := strings.Index(shown, "20 minutes")
	if announced < 0 || announced > strings.Index(shown, "fetch the modules of kube") {
		t.Errorf("the time is not shown before it begins:\n%s", shown)
	}
	for _, want := range []string{"none of micromamba", "cannot be reached", "install it (https://mamba.readthedocs.io)"} {
		if !strings.Contains(shown, want) {
			t.Errorf("%q is not in what is shown:\n%s", want, shown)
		}
	}
	f.empty()
}

func TestCompiledProgramsCanBeStartedByTheirNames(t *testing.T) {
	t.Parallel()
	dir, binaries := t.TempDir(), map[string]string{}
	for _, target := range build.Kubernetes {
		binaries[target.Name] = filepath.Join(t.TempDir(), target.Name)
		write(t, binaries[target.Name], target.Name)
	}
	if err := assemble(dir, binaries); err != nil {
		t.Fatal(err)
	}
	for _, name := range Names {
		want := "kube"
		if binaries[name] != "" {
			want = name
		}
		if text, err := os.ReadFile(filepath.Join(dir, name)); err != nil || string(text) != want {
			t.Errorf("%s is %q, %v; want %s", name, text, err, want)
		}
	}
}

func TestProgramsOtherThanTheChosenVersionAreNotTaken(t *testing.T) {
	f := newFixture(t)
	compiled, err := f.compiledDir()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(compiled, 0o755); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		version Version
		missing bool
	}{{Version{"1.2.3", true}, true}, {Version{"1.2.3", false}, false}, {Version{build.KubernetesVersion, true}, false}} {
		f.Version = c.version
		if set, missing, err := f.find(); err != nil || missing != c.missing {
			t.Errorf("%v: %v, missing=%v, %v", c.version, set, missing, err)
		}
	}
}
