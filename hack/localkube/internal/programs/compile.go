package programs

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/posnet/posnet/hack/localkube/internal/build"
	"github.com/posnet/posnet/hack/localkube/internal/preflight"
	"github.com/posnet/posnet/hack/localkube/internal/progress"
)

// compiledWillDo says that the one version that can be compiled is acceptable.
func (s Store) compiledWillDo() bool {
	return !s.Version.Chosen || s.Version.Number == build.KubernetesVersion
}

// compiledDir is named after everything that the compiled programs are made from.
func (s Store) compiledDir() (string, error) {
	var names []string
	for _, t := range build.Kubernetes {
		path, err := s.Builder.Path(t)
		if err != nil {
			return "", err
		}
		names = append(names, filepath.Base(path))
	}
	key := sha256.Sum256([]byte(strings.Join(names, " ")))
	return filepath.Join(s.Cache, fmt.Sprintf("kubernetes-%s-compiled-%x", build.KubernetesVersion, key[:4])), nil
}

// compile is the last resort. It says why, and what would be faster, before it begins.
func (s Store) compile(ctx context.Context, report *progress.Reporter, noPackages, noReleases error) (string, error) {
	if err := preflight.CanCompile(s.Cache); err != nil {
		return "", errors.Join(noPackages, noReleases, err)
	}
	report.Say(`Kubernetes %s is compiled, which takes about 20 minutes on two cores, because
  %v, and
  %v.
With micromamba, %s takes a minute: press Ctrl-C, install it (https://mamba.readthedocs.io), and try again without %s.`,
		build.KubernetesVersion, noPackages, noReleases, newestPackaged, variable)
	dir, err := s.compiledDir()
	if err != nil {
		return "", err
	}
	binaries := map[string]string{}
	for _, t := range build.Kubernetes {
		if binaries[t.Name], err = s.Builder.Build(ctx, report, t); err != nil {
			return "", err
		}
	}
	return dir, s.collect(dir, func(dir string) error { return assemble(dir, binaries) })
}

// assemble gives every program its name. Those without a binary of their own are in the binary "kube", which is the component that
// it is started as.
func assemble(dir string, binaries map[string]string) error {
	for name, path := range binaries {
		if err := os.Link(path, filepath.Join(dir, name)); err != nil {
			return fmt.Errorf("place a compiled program: %w", err)
		}
	}
	for _, name := range Names {
		if binaries[name] != "" {
			continue
		}
		if err := os.Symlink("kube", filepath.Join(dir, name)); err != nil {
			return fmt.Errorf("name component %s: %w", name, err)
		}
	}
	return nil
}
