package compatibility

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"path/filepath"
)

// listedPackage is what `go list` says about a compiled package.
type listedPackage struct {
	Dir     string
	GoFiles []string
	Export  string // the path of its export data
}

// listPackages compiles the packages in some directories of a tree. It returns them and their dependencies by import path.
func listPackages(ctx context.Context, tree Tree, dirs []string) (map[string]listedPackage, error) {
	args := []string{"list", "-export", "-deps", "-json=ImportPath,Dir,GoFiles,Export"}
	for _, dir := range dirs {
		args = append(args, "./"+dir)
	}
	listing, err := tree.run(ctx, "go", args...)
	if err != nil {
		return nil, err
	}

	packages := map[string]listedPackage{}
	for decoder := json.NewDecoder(bytes.NewReader(listing)); decoder.More(); {
		var entry struct {
			ImportPath string
			listedPackage
		}
		if err := decoder.Decode(&entry); err != nil {
			return nil, fmt.Errorf("parse the output of go list: %w", err)
		}
		packages[entry.ImportPath] = entry.listedPackage
	}
	return packages, nil
}

// source is a type-checked package. Unlike export data, it has function bodies and all unexported names.
type source struct {
	files []*ast.File
	types *types.Package
	info  *types.Info
}

// checkSources returns the packages in some directories of a tree, by directory.
func checkSources(ctx context.Context, tree Tree, dirs ...string) (map[string]source, error) {
	listed, err := listPackages(ctx, tree, dirs)
	if err != nil {
		return nil, err
	}
	positions := token.NewFileSet()
	open := func(importPath string) (io.ReadCloser, error) { return os.Open(listed[importPath].Export) }
	config := types.Config{Importer: importer.ForCompiler(positions, "gc", open)}

	sources := map[string]source{}
	for _, dir := range dirs {
		pkg := listed[modulePrefix+dir]
		s := source{info: &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}}
		for _, name := range pkg.GoFiles {
			file, err := parser.ParseFile(positions, filepath.Join(pkg.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			s.files = append(s.files, file)
		}

		s.types, err = config.Check(modulePrefix+dir, positions, s.files, s.info)
		if err != nil {
			return nil, fmt.Errorf("check the types of %s: %w", dir, err)
		}
		sources[dir] = s
	}
	return sources, nil
}
