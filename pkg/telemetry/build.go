package telemetry

import (
	"cmp"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"golang.org/x/mod/module"
)

// Version and Revision identify this binary. The build of a release sets them with
// -ldflags "-X github.com/posnet/posnet/pkg/telemetry.Version=v1.2.3 -X …Revision=<commit>".
// For most other binaries the Go toolchain has recorded it.
var (
	Version  = noVersion
	Revision = ""
)

const noVersion = "dev"

// BuildInfo identifies a binary.
type BuildInfo struct {
	Version   string `json:"version"`   // a release tag, the toolchain's name for a commit between two, or "dev"
	Revision  string `json:"revision"`  // the commit, perhaps shortened, or a tag that names it; with -dirty if files were changed; or "unknown"
	GoVersion string `json:"goVersion"` // the toolchain, such as "go1.26.8"
}

// Build identifies this binary.
func Build() BuildInfo {
	b := recorded()
	if Version != noVersion {
		b.Version = Version
	}
	b.Revision = cmp.Or(Revision, b.Revision)
	return b
}

// recorded is read once, since every request needs it.
var recorded = sync.OnceValue(func() BuildInfo {
	info, _ := debug.ReadBuildInfo()
	return fromToolchain(info)
})

// fromToolchain reads what the toolchain has recorded: of a checkout its commit, of an installed module its version. info may be nil.
func fromToolchain(info *debug.BuildInfo) BuildInfo {
	b := BuildInfo{Version: noVersion, Revision: "unknown", GoVersion: runtime.Version()}
	if info == nil {
		return b
	}
	if v := info.Main.Version; v != "" && v != "(devel)" {
		b.Version = v
		b.Revision, _, _ = strings.Cut(v, "+")
		if commit, err := module.PseudoVersionRev(v); err == nil {
			b.Revision = commit
		}
	}
	modified := ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision" && s.Value != "":
			b.Revision = s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			modified = "-dirty"
		}
	}
	b.Revision += modified
	return b
}
