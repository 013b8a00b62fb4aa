package compatibility

import (
	"context"
	"fmt"
	"slices"
)

// Surfaces are the public interfaces that a release promises.
var Surfaces = []Surface{
	newSurface("go", readPackages, comparePackages),
	newSurface("openapi", readOpenAPI, compareOpenAPI),
	newSurface("commands", readCommands, compareCommands),
	newSurface("crd", readCRD, compareCRD),
	newSurface("helm", readChart, compareCharts),
	newSurface("metrics", readMetrics, compareInventories),
	newSurface("desk", readDesk, compareInventories),
	newSurface("typescript", readTypeScript, compareInventories),
	newSurface("python", readPython, compareInventories),
}

// Surface is one kind of public interface.
type Surface struct {
	Name string
	// Breaks returns the incompatible differences between a release and the current tree, sorted.
	Breaks func(ctx context.Context, release, current Tree) ([]string, error)
}

// newSurface combines a reader and a comparison. Readings of releases are cached, so T must survive encoding as JSON.
func newSurface[T any](
	name string,
	read func(context.Context, Tree) (T, error),
	compare func(ctx context.Context, released, current T) ([]string, error),
) Surface {
	findBreaks := func(ctx context.Context, release, tree Tree) ([]string, error) {
		current, err := read(ctx, tree)
		if err != nil {
			return nil, fmt.Errorf("read the working tree: %w", err)
		}
		released, err := cached(release, name, func() (T, error) { return read(ctx, release) })
		if err != nil {
			return nil, fmt.Errorf("read release %s: %w", release.Version, err)
		}

		differences, err := compare(ctx, released, current)
		if err != nil {
			return nil, fmt.Errorf("compare with release %s: %w", release.Version, err)
		}
		slices.Sort(differences)
		return slices.Compact(differences), nil
	}
	return Surface{Name: name, Breaks: findBreaks}
}
