package replay

import (
	"context"

	"github.com/posnet/posnet/node/store"
)

// Inspect executes what [Restore] does, and passes the resulting state to read. It refuses an abandoned branch. It keeps
// only the newest blocks, so the files that it leaves in dir are of no use.
func Inspect(ctx context.Context, cfg Config, dir string, read func(*store.View) error) (*Result, error) {
	r := newRun(cfg)
	r.dir, r.read = dir, read
	if err := r.survey(ctx); err != nil {
		return nil, err
	}
	if err := r.execute(ctx); err != nil {
		return nil, err
	}
	return &r.result, nil
}

// readState ends a replay of [Inspect].
func (r *run) readState() error {
	view, err := r.follower.store.View()
	if err != nil {
		return err
	}
	defer view.Close()
	return r.read(view)
}
