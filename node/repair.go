package node

import (
	"context"
	"path/filepath"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/pkg/telemetry"
)

// ReasonDataDamaged is the reason of a node that waits for [Config.RequestRepair].
const ReasonDataDamaged = api.ReasonDataDamaged

// RequestRepair has a node that reports [ReasonDataDamaged] replace its damaged data. It works from another process.
func (c *Config) RequestRepair() error { return datadir.RequestRepair(c.DataDir) }

// awaitRepair reports a damaged directory, until a person has requested its repair and it is moved aside.
func (p *process) awaitRepair(ctx context.Context, name string) error {
	dir := filepath.Join(p.cfg.DataDir, name)
	report := func() {
		p.status.waiting.Store(&telemetry.Reason{Code: ReasonDataDamaged, Message: dir + " is damaged"})
		p.log.Error("damaged data: the node waits for 'posnet doctor --repair'", "dir", dir)
	}
	defer p.status.waiting.Store(nil)

	if err := datadir.Repair(ctx, p.cfg.DataDir, dir, report); err != nil {
		return err
	}
	p.log.Warn("damaged data removed: the node fetches it again from its peers", "dir", dir)
	return nil
}
