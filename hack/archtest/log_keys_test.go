package archtest_test

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"github.com/posnet/posnet/hack/archtest"
)

// parseLogging drops the bodies of a file that never mentions a log, which saves most of the type checking.
func parseLogging(fset *token.FileSet, name string, source []byte) (*ast.File, error) {
	file, err := parser.ParseFile(fset, name, source, parser.SkipObjectResolution)
	if err != nil || bytes.Contains(bytes.ToLower(source), []byte("log")) {
		return file, err
	}
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok {
			function.Body = nil
		}
	}
	return file, nil
}

func logKeysOf(t *testing.T, patterns ...string) archtest.LogKeys {
	t.Helper()
	// Without NeedDeps, the types of other modules come from the build cache.
	loaded, err := packages.Load(&packages.Config{
		Dir:       moduleRoot(t),
		Mode:      packages.NeedName | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo,
		ParseFile: parseLogging,
	}, patterns...)
	if err != nil {
		t.Fatal(err)
	}

	keys := archtest.NewLogKeys()
	for _, p := range loaded {
		for _, e := range p.Errors {
			if e.Kind != packages.TypeError { // those come from the missing bodies; the compiler's are of another kind
				t.Fatalf("%s does not compile: %v", p.PkgPath, e)
			}
		}
		keys.Collect(p.Fset, p.Syntax, p.TypesInfo)
	}
	return keys
}

func TestEachLogKeyHasOneType(t *testing.T) {
	t.Parallel()
	// Package client is left out, because it writes to the log of the application that uses it.
	keys := logKeysOf(t, "./cmd/...", "./controllers/...", "./internal/...", "./node/...", "./pkg/...")
	if len(keys) < 100 {
		t.Fatalf("only %d keys were found: the test looks at nothing", len(keys))
	}
	report(t, keys.Check())
}

func TestALogKeyWithTwoTypesIsFound(t *testing.T) {
	t.Parallel()
	const source = `package p
import ("log/slog"; "time")
func f(log *slog.Logger, err error, d time.Duration) {
	log.Info("first", "a", d, slog.Int("b", 1), "c", "text", "d", true, "e", 1, slog.Group("f", "g", 1))
	log.With("a", d.String()).Warn("second", "b", time.May, "c", err, "d.part", 1, "f.g", "text")
	attrs := []any{"e", "text"}
	attrs = append(attrs, "name", 1)
	log.Info("these fit", "g", "text", "g", []string{}, "g", time.Now(), "error", err)
}`
	file := filepath.Join(t.TempDir(), "p.go")
	if err := os.WriteFile(file, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}

	keys := logKeysOf(t, file)
	var found []string
	for _, line := range keys.Check() {
		found = append(found, strings.Split(line, `"`)[1])
	}
	if got, want := strings.Join(found, " "), "a b c d e f.g name"; got != want {
		t.Errorf("found the keys %s, want %s", got, want)
	}
}
