package telemetry

import (
	"runtime/debug"
	"testing"
)

func TestABinaryKnowsWhatItWasBuiltFrom(t *testing.T) {
	t.Parallel()
	const commit = "c9519ed2c1d0e9f8a7b6c5d3f1c0a7be2d94c1f8"
	checkout := func(modified string) []debug.BuildSetting {
		return []debug.BuildSetting{{Key: "vcs", Value: "git"}, {Key: "vcs.revision", Value: commit}, {Key: "vcs.modified", Value: modified}}
	}
	for name, c := range map[string]struct {
		info              *debug.BuildInfo
		version, revision string
	}{
		"nothing recorded":        {nil, "dev", "unknown"},
		"a test":                  {&debug.BuildInfo{Main: debug.Module{Version: "(devel)"}}, "dev", "unknown"},
		"an installed release":    {&debug.BuildInfo{Main: debug.Module{Version: "v0.2.0"}}, "v0.2.0", "v0.2.0"},
		"an installed commit":     {&debug.BuildInfo{Main: debug.Module{Version: "v0.1.1-0.20261220063047-c9519ed2c1d0"}}, "v0.1.1-0.20261220063047-c9519ed2c1d0", "c9519ed2c1d0"},
		"a checkout":              {&debug.BuildInfo{Main: debug.Module{Version: "v0.2.0"}, Settings: checkout("false")}, "v0.2.0", commit},
		"a checkout with changes": {&debug.BuildInfo{Main: debug.Module{Version: "v0.2.0+dirty"}, Settings: checkout("true")}, "v0.2.0+dirty", commit + "-dirty"},
		"an old toolchain's":      {&debug.BuildInfo{Main: debug.Module{Version: "(devel)"}, Settings: checkout("false")}, "dev", commit},
	} {
		if got := fromToolchain(c.info); got.Version != c.version || got.Revision != c.revision || got.GoVersion == "" {
			t.Errorf("%s is %+v, want version %s, revision %s", name, got, c.version, c.revision)
		}
	}
}
