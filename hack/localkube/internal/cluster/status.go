package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/hack/localkube/internal/layout"
	"github.com/posnet/posnet/hack/localkube/internal/proc"
	"github.com/posnet/posnet/hack/localkube/internal/supervise"
)

// Server is one process of a running cluster.
type Server struct {
	Name     string `json:"name"` // on a worker, after its name and a slash
	PID      int    `json:"pid"`  // 0 if it does not run
	Restarts int    `json:"restarts"`
	Memory   int64  `json:"memoryBytes"` // see proc.Memory
}

// Status is what is true of the cluster now.
type Status struct {
	Address string   `json:"address"` // URL of the API server
	Version string   `json:"version"` // of Kubernetes; empty if the API server does not answer
	Servers []Server `json:"servers"`
	Node    string   `json:"node,omitempty"` // why a node is not ready; empty if all are
	DNS     string   `json:"dns,omitempty"`  // why cluster DNS does not answer; empty if it does
	Memory  int64    `json:"memoryBytes"`    // of all servers

	Workers int `json:"workers,omitempty"` // 0 in a cluster of one machine
}

// Healthy says that all servers run, the nodes are ready and names resolve.
func (s Status) Healthy() bool { return s.Trouble() == "" }

// Trouble is what is wrong, in a few words; empty if nothing is.
func (s Status) Trouble() string {
	var parts []string
	for _, server := range s.Servers {
		if server.PID == 0 {
			parts = append(parts, server.Name+" does not run")
		}
	}
	for _, t := range []string{s.Node, s.DNS} {
		if t != "" {
			parts = append(parts, t)
		}
	}
	return strings.Join(parts, "; ")
}

// Status looks at the cluster; ErrDown if there is none.
func (c *Cluster) Status(ctx context.Context) (Status, error) {
	config, err := supervise.Load(c.Layout.Supervisor())
	if errors.Is(err, os.ErrPermission) {
		return Status{}, errors.New("the cluster belongs to root and only root can inspect it: run it with sudo")
	}
	if err != nil {
		return Status{}, ErrDown
	}

	s := Status{Address: config.Plan.Server(), Workers: len(config.Plan.Workers)}
	for _, m := range config.Plan.Machines() {
		if err := s.addServers(c.Layout.Of(m.Name)); err != nil {
			return Status{}, err
		}
	}

	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	if client, err := c.api(config.Plan); err == nil {
		s.Version, _ = client.Version(ctx) // if it fails, so does what follows
	}
	for _, m := range config.Plan.Machines() {
		if err := c.nodeReady(ctx, config.Plan, c.Layout.Of(m.Name).Node()); err != nil {
			s.Node = err.Error()
			break
		}
	}
	if err := c.dnsAnswers(ctx, config.Plan); err != nil {
		s.DNS = err.Error()
	}
	return s, nil
}

// addServers adds the processes that one machine is to run.
func (s *Status) addServers(l layout.Layout) error {
	config, err := supervise.Load(l.Supervisor())
	if err != nil {
		return err
	}
	record, err := proc.Load(l.Processes())
	if err != nil {
		return err
	}

	add := func(name string, id proc.ID, restarts int) {
		server := Server{Name: path.Join(l.Worker, name), Restarts: restarts}
		if id.PID != 0 && id.Alive() {
			server.PID, server.Memory = id.PID, proc.Memory(id.PID)
		}
		s.Memory += server.Memory
		s.Servers = append(s.Servers, server)
	}
	add("supervisor", record.Supervisor, 0)
	for _, want := range config.Servers {
		i := slices.IndexFunc(record.Servers, func(e proc.Entry) bool { return e.Name == want.Name })
		if i < 0 {
			add(want.Name, proc.ID{}, 0)
			continue
		}
		add(want.Name, record.Servers[i].ID, record.Servers[i].Restarts)
	}
	return nil
}

// String is the status as a table.
func (s Status) String() string {
	var out strings.Builder
	for _, server := range s.Servers {
		state := fmt.Sprintf("pid %d", server.PID)
		if server.PID == 0 {
			state = "not running"
		}
		fmt.Fprintf(&out, "%-26s %-14s %8s  %d restarts\n", server.Name, state, humanize.IBytes(uint64(server.Memory)), server.Restarts)
	}
	fmt.Fprintf(&out, "%-26s %-14s %8s\n", "all", "", humanize.IBytes(uint64(s.Memory)))
	fmt.Fprintf(&out, "API server  %s\nKubernetes  %s\n", s.Address, s.Version)
	if t := s.Trouble(); t != "" {
		fmt.Fprintf(&out, "not healthy: %s\n", t)
	} else {
		fmt.Fprintf(&out, "healthy: node ready, DNS answers\n")
	}
	return out.String()
}
