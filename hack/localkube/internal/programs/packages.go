package programs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/posnet/posnet/hack/localkube/internal/command"
	"github.com/posnet/posnet/hack/localkube/internal/progress"
)

// manager is a program that installs packages of conda-forge into a directory.
type manager struct {
	name string
	args func(prefix string) []string // before the packages
	env  func(prefix string) string
	bin  string // where the installed programs are, below the prefix
}

// managers are tried in this order: micromamba needs nothing installed but itself.
var managers = []manager{conda("micromamba"), conda("mamba"), conda("conda"), pixi}

func conda(name string) manager {
	return manager{
		name: name,
		args: func(prefix string) []string {
			return []string{"create", "--yes", "--prefix", prefix, "--override-channels", "--channel", "conda-forge"}
		},
		// The directory is temporary, and of no use in conda's list of environments.
		env: func(string) string { return "CONDA_REGISTER_ENVS=false" },
		bin: "bin",
	}
}

// pixi installs below its home directory, and in no other way into a directory of choice.
var pixi = manager{
	name: "pixi",
	args: func(string) []string {
		return []string{"global", "install", "--environment", "localkube", "--channel", "conda-forge"}
	},
	env: func(prefix string) string { return "PIXI_HOME=" + prefix },
	bin: "envs/localkube/bin",
}

// newestPackaged is the newest Kubernetes that conda-forge has.
const newestPackaged = "1.34.3"

// packaged returns the version to install from packages. The default has no package, and compiling it takes too long.
func (v Version) packaged() string {
	if v.Chosen {
		return v.Number
	}
	return newestPackaged
}

// packages are what is installed. etcd, CoreDNS and Helm have the newest versions that conda-forge has.
func packages(v Version) []string {
	return []string{"kubernetes-server=" + v.packaged(), "kubernetes-client=" + v.packaged(), "etcd=3.4.16", "coredns=1.8.4", "kubernetes-helm=4.2.0"}
}

// errNoManager says that no package manager is on PATH.
var errNoManager = errors.New("none of micromamba, mamba, conda and pixi is on PATH")

// install fills dir from packages, with the first package manager on PATH.
func (s Store) install(ctx context.Context, report *progress.Reporter, dir string) error {
	for _, m := range managers {
		path, err := exec.LookPath(m.name)
		if err != nil {
			continue
		}
		return report.Step(ctx, "install Kubernetes "+s.Version.packaged()+" with "+m.name, func(ctx context.Context, step *progress.Step) error {
			prefix := filepath.Join(dir, "packages")
			defer os.RemoveAll(prefix)
			cmd := exec.CommandContext(ctx, path, append(m.args(prefix), packages(s.Version)...)...)
			cmd.Env = append(os.Environ(), m.env(prefix))
			cmd.WaitDelay = 3 * time.Second
			if err := command.Run(ctx, cmd, func(line string) {
				// micromamba says how much it downloads, then this, and then nothing until the end.
				if line != "Transaction starting" && !strings.HasPrefix(line, "─") {
					step.Detail("%.60s", line)
				}
			}); err != nil {
				return fmt.Errorf("%s cannot install Kubernetes %s: %w", m.name, s.Version.packaged(), reason(err))
			}
			step.Detail("")
			return take(filepath.Join(prefix, m.bin), dir)
		})
	}
	return errNoManager
}

// take moves the programs from one directory to another.
func take(from, to string) error {
	for _, name := range Names {
		if err := os.Rename(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return fmt.Errorf("the packages lack a program: %w", err)
		}
	}
	return nil
}

// complaint starts the part of a package manager's output that says what is wrong.
var complaint = regexp.MustCompile(`(?i)error|critical|×`)

// reason shortens the error of a package manager to the few lines that tell the cause.
func reason(err error) error {
	var failed *command.Error
	if !errors.As(err, &failed) {
		return err
	}
	lines := failed.Lines
	for i, line := range lines {
		if complaint.MatchString(line) {
			lines = lines[i:]
			break
		}
	}
	return fmt.Errorf("%s (%w)", strings.Join(lines[:min(4, len(lines))], " "), failed.Err)
}
