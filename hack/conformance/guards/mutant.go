package guards

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// apply returns the text of the file without the guard. root is that of the checkout.
func (r removal) apply(root string) ([]byte, error) {
	source, err := os.ReadFile(filepath.Join(root, r.file))
	if err != nil {
		return nil, err
	}
	if count := strings.Count(string(source), r.text); count != 1 {
		return nil, fmt.Errorf("%s has %q %d times, want once: update the row in table.go", r.file, r.text, count)
	}
	return []byte(strings.Replace(string(source), r.text, r.replacement, 1)), nil
}

// buildMutant builds a client without a guard in dir, and returns the command that runs it.
func buildMutant(ctx context.Context, r row, dir string) (command string, err error) {
	mutated, err := r.apply(".")
	if err != nil {
		return "", err
	}

	switch r.client {
	case "cli":
		return buildGo(ctx, "./cmd/posnet", r.file, mutated, dir)
	case "go":
		return buildGo(ctx, "./hack/conformance/godriver", r.file, mutated, dir)
	case "typescript":
		return buildTypeScript(ctx, r.file, mutated, dir)
	default:
		return buildPython(ctx, r.file, mutated, dir)
	}
}

func buildGo(ctx context.Context, pkg, file string, mutated []byte, dir string) (string, error) {
	source := filepath.Join(dir, "mutated.go")
	overlay := filepath.Join(dir, "overlay.json")
	replace, err := json.Marshal(map[string]any{"Replace": map[string]string{file: source}})
	if err != nil {
		return "", err
	}
	if err := errors.Join(os.WriteFile(source, mutated, 0o600), os.WriteFile(overlay, replace, 0o600)); err != nil {
		return "", err
	}

	program := filepath.Join(dir, filepath.Base(pkg))
	return terminal.Command(program), execute(ctx, "go", "build", "-overlay", overlay, "-ldflags=-s -w", "-o", program, pkg)
}

// buildTypeScript copies the built package, and compiles the changed project again. It does not check types, because a
// removal leaves unused names.
func buildTypeScript(ctx context.Context, file string, mutated []byte, dir string) (string, error) {
	err := copyParts(typeScriptDir, dir, "package.json", "tsconfig.json", "src", "dist", "test/driver.ts")
	if err != nil {
		return "", err
	}
	modules, err := filepath.Abs(typeScriptDir + "node_modules")
	if err != nil {
		return "", err
	}
	if err := os.Symlink(modules, filepath.Join(dir, typeScriptDir, "node_modules")); err != nil {
		return "", err
	}
	if err := os.WriteFile(filepath.Join(dir, file), mutated, 0o600); err != nil {
		return "", err
	}

	project := filepath.Join(dir, typeScriptDir)
	if strings.HasPrefix(file, typeScriptDir+"src/node/") {
		project = filepath.Join(project, "src", "node")
	}
	err = execute(ctx, filepath.Join(modules, ".bin", "tsc"), "--project", project, "--noCheck", "--declaration", "false")
	if err != nil {
		return "", err
	}
	return withDriver(ctx, "typescript", filepath.Join(dir, typeScriptDir, "test", "driver.ts"))
}

func buildPython(ctx context.Context, file string, mutated []byte, dir string) (string, error) {
	if err := copyParts(pythonDir, dir, "driver.py", "posnet"); err != nil {
		return "", err
	}
	if err := os.WriteFile(filepath.Join(dir, file), mutated, 0o600); err != nil {
		return "", err
	}
	return withDriver(ctx, "python", filepath.Join(dir, pythonDir, "driver.py"))
}

// withDriver is the command of an intact client with another script as its last word.
func withDriver(ctx context.Context, client, script string) (string, error) {
	words, err := process.CommandIn(ctx, variableOf(client))
	if err != nil {
		return "", err
	}
	words[len(words)-1] = script
	return terminal.Command(words...), nil
}

// copyParts copies files and directories of a client to the same paths below dir.
func copyParts(clientDir, dir string, parts ...string) error {
	for _, part := range parts {
		if err := copyPath(clientDir+part, filepath.Join(dir, clientDir, part)); err != nil {
			return err
		}
	}
	return nil
}

func copyPath(from, to string) error {
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	if info.IsDir() {
		return os.CopyFS(to, os.DirFS(from))
	}

	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	return os.WriteFile(to, content, 0o600)
}

func execute(ctx context.Context, program string, args ...string) error {
	printed, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s %s: %w: %s", filepath.Base(program), args[0], err, printed)
	}
	return nil
}
