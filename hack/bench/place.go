package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// defaultPort is below the ports that connections take at random, and away from those of a devnet that a user may have.
const defaultPort = 27700

// place has the flags of every command.
type place struct {
	dir    string
	posnet string
	port   int
}

func (p *place) declare(f *flag.FlagSet) {
	f.StringVar(&p.dir, "dir", "",
		"`directory` for programs and networks, on a disk (default $XDG_CACHE_HOME/posnet/bench, or ~/.cache/posnet/bench)")
	f.StringVar(&p.posnet, "posnet", "", "posnet `program` to measure, with posnet-lab beside it (default: built from this tree)")
	numberVar(f, &p.port, "port", defaultPort, bounds{1024, 65536 - workspace.Ports},
		fmt.Sprintf("the first of %d ports for posnet's nodes", workspace.Ports))
}

// resolve makes the paths absolute.
func (p *place) resolve() error {
	if p.dir == "" {
		cache, err := os.UserCacheDir()
		if err != nil {
			return fmt.Errorf("find the cache directory, or give --dir: %w", err)
		}
		p.dir = filepath.Join(cache, "posnet", "bench")
	}

	var err error
	if p.dir, err = filepath.Abs(p.dir); err != nil {
		return err
	}
	if p.posnet != "" {
		p.posnet, err = filepath.Abs(p.posnet)
	}
	return err
}

func (p *place) open(tell *progress) (*workspace.Workspace, error) {
	m, err := findModules()
	if err != nil {
		return nil, err
	}
	return workspace.Open(workspace.Options{Root: m.posnet, Dir: p.dir, Posnet: p.posnet, Port: p.port, Tell: tell.tell, Note: tell.note})
}
