package scripts_test

import (
	"go/version"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// patchedGo is the oldest Go that has the security fixes that releases need.
const patchedGo = "go1.27.5"

type step struct{ Uses, Run string }

type workflow struct {
	Jobs map[string]struct {
		Strategy struct{ Matrix struct{ Kinds []string } }
		Steps    []step
	}
}

func readYAML[T any](t *testing.T, file string) (value T) {
	t.Helper()
	must(t, yaml.Unmarshal([]byte(read(t, filepath.Join(repository, ".github", file))), &value))
	return value
}

// commands returns the scripts of a job, in order.
func (w workflow) commands(job string) string {
	var scripts []string
	for _, s := range w.Jobs[job].Steps {
		scripts = append(scripts, s.Run)
	}
	return strings.Join(scripts, "\n")
}

// directoriesWith returns the directories of the repository that have a file of that name, such as /hack/bench.
func directoriesWith(t *testing.T, name string) []string {
	t.Helper()
	var found []string
	for _, file := range filesNamed(t, name) {
		found = append(found, filepath.Dir(file))
	}
	return found
}

func TestWorkflowsAndTheImageUseOnePatchedGo(t *testing.T) {
	t.Parallel()
	action := readYAML[struct{ Runs struct{ Steps []step } }](t, "actions/setup-go/action.yml")
	tree := t.TempDir()
	dockerfile := read(t, repository+"/Dockerfile")
	write(t, filepath.Join(tree, "Dockerfile"), dockerfile)
	out, said, err := sourced(t, tree, action.Runs.Steps[0].Run+"cat output", []string{"GITHUB_OUTPUT=output"})
	if err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	number := strings.TrimPrefix(out, "version=")
	contains(t, dockerfile, " golang:"+number+"-")

	needed := map[string]string{"a release": patchedGo}
	goLine := regexp.MustCompile(`(?m)^go (.+)$`)
	for _, dir := range directoriesWith(t, "go.mod") {
		needed["the module in "+dir] = "go" + goLine.FindStringSubmatch(read(t, repository+dir+"/go.mod"))[1]
	}
	for user, least := range needed {
		if version.Compare("go"+number, least) < 0 {
			t.Errorf("the Dockerfile has Go %s, and %s needs %s", number, user, least)
		}
	}

	workflows, err := filepath.Glob(repository + "/.github/workflows/*.yml")
	must(t, err)
	for _, file := range workflows {
		if strings.Contains(read(t, file), "actions/setup-go@") {
			t.Errorf("%s chooses its own Go: use ./.github/actions/setup-go", file)
		}
	}
}

func TestDependabotWatchesEveryManifest(t *testing.T) {
	t.Parallel()
	type update struct {
		Ecosystem   string `yaml:"package-ecosystem"`
		Directories []string
	}
	watched := map[string][]string{}
	for _, u := range readYAML[struct{ Updates []update }](t, "dependabot.yml").Updates {
		watched[u.Ecosystem] = append(watched[u.Ecosystem], u.Directories...)
	}

	for ecosystem, want := range map[string][]string{
		"gomod":          directoriesWith(t, "go.mod"),
		"npm":            directoriesWith(t, "package.json"),
		"docker":         directoriesWith(t, "Dockerfile"),
		"github-actions": append(directoriesWith(t, "action.yml"), "/"),
	} {
		for _, dir := range want {
			if !slices.Contains(watched[ecosystem], dir) {
				t.Errorf("add %s to the directories of %s in .github/dependabot.yml", dir, ecosystem)
			}
		}
	}
}

func TestAReleaseIsScannedAndBuiltByPinnedActions(t *testing.T) {
	t.Parallel()
	release := readYAML[workflow](t, "workflows/release.yml")
	contains(t, release.commands("build"), "make vuln", "release-channel.sh")

	pinned := regexp.MustCompile(`^$|^\./|@[0-9a-f]{40}$`)
	for name, job := range release.Jobs {
		for _, s := range job.Steps {
			if !pinned.MatchString(s.Uses) {
				t.Errorf("the job %s uses %s: name a commit", name, s.Uses)
			}
		}
	}
}

func TestTheJobsOfAPushRunEveryKindOfMakeTest(t *testing.T) {
	t.Parallel()
	ci := readYAML[workflow](t, "workflows/ci.yml")
	inMatrix := strings.Fields(strings.Join(ci.Jobs["test"].Strategy.Matrix.Kinds, " "))

	out, _ := succeeds(t, fakeKinds+"./test.sh", nil, testMachine)
	contains(t, out, "ran unit")
	for _, kind := range kindsThatRan(out) {
		hasOwnJob := strings.Contains(ci.commands(kind), "make "+kind+"-test")
		if !slices.Contains(inMatrix, kind) && !hasOwnJob {
			t.Errorf("no job of ci.yml runs the kind %s", kind)
		}
	}
}
