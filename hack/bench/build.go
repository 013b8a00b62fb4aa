package main

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const cometModule = "github.com/cometbft/cometbft"

// program is what is measured.
type program struct{ exe, version string }

// modules are the directories of posnet's module and of this one.
type modules struct{ posnet, bench string }

// findModules looks from the working directory upwards: this program is run
// from its source.
func findModules() (modules, error) {
	dir, err := os.Getwd()
	if err != nil {
		return modules{}, err
	}
	for ; ; dir = filepath.Dir(dir) {
		b, err := os.ReadFile(filepath.Join(dir, "go.mod"))
		if err == nil && bytes.HasPrefix(b, []byte("module github.com/posnet/posnet\n")) {
			return modules{posnet: dir, bench: filepath.Join(dir, "hack", "bench")}, nil
		}
		if dir == filepath.Dir(dir) {
			return modules{}, errors.New("run this in posnet's tree: go run . in hack/bench, or a target such as make bench-chain")
		}
	}
}

// buildOther builds another version of posnet, and this one, which makes its load.
func buildOther(ctx context.Context, w *workspace.Workspace, name string) (program, error) {
	if _, err := w.BuildPosnet(ctx); err != nil {
		return program{}, err
	}
	other, err := w.Other(ctx, name)
	return program{exe: other.Exe, version: other.Name}, err
}

// buildComet builds CometBFT in the version that this module pins.
func buildComet(ctx context.Context, w *workspace.Workspace) (program, error) {
	m, err := findModules()
	if err != nil {
		return program{}, err
	}
	version, err := w.Shell(ctx, "build", `go -C "$1" list -m -f '{{.Version}}' "$2"`, m.bench, cometModule)
	if err != nil {
		return program{}, err
	}

	p := program{exe: filepath.Join(w.Bin, "cometbft-"+version), version: version}
	if _, err := os.Stat(p.exe); err == nil {
		return p, nil // a version never changes
	}
	w.Notef("building CometBFT %s, once; this takes minutes", version)
	_, err = w.Shell(ctx, "build", `go_build -C "$1" -o "$2" "$3"`, m.bench, p.exe, cometModule+"/cmd/cometbft")
	return p, err
}

// buildVerifying builds CometBFT with the application that verifies signatures. It shares the compiled packages of
// [buildComet], and is linked again only if its source has changed.
func buildVerifying(ctx context.Context, w *workspace.Workspace) (program, error) {
	p, err := buildComet(ctx, w)
	if err != nil {
		return program{}, err
	}
	p.exe += "-verifying"
	_, err = w.Shell(ctx, "build", `go_build -C hack/bench -tags cometbft -o "$1" ./internal/comet/verifying`, p.exe)
	return p, err
}
