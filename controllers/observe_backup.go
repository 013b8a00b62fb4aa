package controllers

import (
	"context"
)

// observeArchived finds up to which block the nodes may prune, by what the writer of the backup has last reported.
func (r *Reconciler) observeArchived(_ context.Context, o *observation) error {
	o.archived = r.memoryOf(o.net).backup.Archived(o.net, o.knownGenesisHash(), o.live)
	return nil
}
