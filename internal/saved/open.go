package saved

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/recovery"
)

// Open lets the clients of a restored network in: it puts the API's tokens back unless newToken is set, has the operator
// serve declared clients and desks, and removes the key of the backup from the cluster once the desks have their records.
// It waits for at most wait.
func (c *Cluster) Open(ctx context.Context, name string, newToken bool, wait time.Duration) (*Result, error) {
	n, err := c.mustGetNetwork(ctx, name)
	if err != nil {
		return nil, err
	}
	if !n.Status.isFit() {
		return nil, fmt.Errorf("the chain of %s is not fit for clients yet, so nothing was changed. %s\nSee %s",
			name, n.Status.condition("Ready").describe(), c.plugin("status", name))
	}
	tokenRef, recoveriesRef := tokenSecretOf(name, n.Spec), configMap(name+recoveriesSuffix)
	found, err := c.get(ctx, accessOf(name), tokenRef, recoveriesRef)
	if err != nil {
		return nil, err
	}
	access, mayHaveLost := found[accessOf(name)], mayHaveLostBlocks(&n.Status, found[recoveriesRef])

	// NAME-restore goes last, so that an interrupted run still finds the old tokens.
	if isAccess(access) && !newToken {
		if err := c.releaseToken(ctx, tokenRef, found[tokenRef], access); err != nil {
			return nil, err
		}
	}
	if err := c.endHold(ctx, n); err != nil {
		return nil, err
	}
	if err := c.awaitRecords(ctx, n, wait); err != nil {
		return nil, err
	}
	if err := c.deleteAccess(ctx, access); err != nil {
		return nil, err
	}

	if wait > 0 {
		if n, err = c.await(ctx, name, wait, untilServed); err != nil {
			return nil, err
		}
	}
	return &Result{
		Network: name, Namespace: n.Metadata.Namespace, State: stateOpen, Height: n.Status.Height,
		Next: c.afterOpening(n, access, mayHaveLost),
	}, nil
}

func (c *Cluster) endHold(ctx context.Context, n *Object) error {
	fingerprint := n.Status.Restore.Fingerprint
	if n.Status.Restore.Hold == "" || n.Metadata.Annotations[openAnnotation] == fingerprint {
		return nil
	}
	annotations := Fields{"annotations": Fields{openAnnotation: fingerprint}}
	return c.patch(ctx, n.Ref(), "merge", Fields{"metadata": annotations})
}

// awaitRecords returns once no desk needs the key of the backup any more.
func (c *Cluster) awaitRecords(ctx context.Context, n *Object, wait time.Duration) error {
	if untilRecordsAreBack(&n.Status).done {
		return nil
	}
	if _, err := c.await(ctx, n.Metadata.Name, wait, untilRecordsAreBack); err != nil {
		return fmt.Errorf("the network is open, but the key of the backup stays in the cluster until you repeat this command: %w", err)
	}
	return nil
}

func untilRecordsAreBack(s *Status) progress {
	for _, desk := range s.Desks {
		if !desk.AwaitsRecords {
			continue
		}
		p := progress{text: fmt.Sprintf("waiting for the records of the desk %s: %s", desk.Name, desk.Message)}
		if desk.State == "Failing" {
			p.problem = fmt.Errorf("the desk %s: %s", desk.Name, desk.Message)
		}
		return p
	}
	return progress{done: true}
}

func (c *Cluster) deleteAccess(ctx context.Context, access *Object) error {
	switch {
	case access == nil:
		return nil
	case !isAccess(access):
		c.Warn(fmt.Sprintf("no pod needs %s any more: if it has the key of the backup, run %s",
			access.Ref(), c.Command("delete", "secret", access.Metadata.Name)))
		return nil
	}

	if err := c.delete(ctx, access.Ref()); err != nil {
		return err
	}
	c.Note("deleted " + access.Ref().String())
	return nil
}

func untilServed(s *Status) progress {
	if s.Restore.Hold != "" {
		return progress{text: "waiting for the operator to open the network"}
	}
	for _, kind := range []string{"ClientsReady", "DesksReady"} {
		c := s.condition(kind)
		if c.Type == "" || c.isTrue() || c.Reason == "TokensNotRequired" {
			continue
		}
		p := progress{text: kind + ": " + c.describe()}
		if c.Status == "False" && c.Reason != "UpdatingTokens" {
			p.problem = fmt.Errorf("the network is open, but %s", p.text)
		}
		return p
	}
	return progress{done: true}
}

// mayHaveLostBlocks is false only if the records show that the last recovery has kept every final block. During a hold,
// that goes for all recoveries since the restore. kept is the operator's ConfigMap with the records, or nil.
func mayHaveLostBlocks(s *Status, kept *Object) bool {
	for _, key := range []string{"recovery", "invited-recovery"} {
		list, err := recovery.Parse([]byte(kept.value(key)))
		if err != nil || list.Fingerprint().String() != cmp.Or(s.Restore.Fingerprint, s.Recovery.Fingerprint) {
			continue
		}
		return slices.ContainsFunc(list.Path(), func(r *recovery.Record) bool {
			followsRestore := s.Restore.Height > 0 && r.Height > s.Restore.Height
			return r.AcceptLoss && (r.ID == list.Fingerprint() || followsRestore)
		})
	}
	return true
}

// afterOpening says what the owner has to know, and returns the commands that come next.
func (c *Cluster) afterOpening(n, access *Object, mayHaveLost bool) []string {
	name := n.Metadata.Name
	if n.isRehearsal() {
		c.Warn(RehearsalWarning)
		c.Note("when you have checked the rehearsal, delete it: its namespace has the treasury's key")
		return c.deletion(name)
	}
	// GitOps may have removed spec.restore, but every restore needs a recovery, whose record stays.
	if access == nil && !n.Spec.has("restore") && !n.Spec.has("recovery") && n.Status.Recovery.Fingerprint == "" {
		c.Note(name + " shows no restore and no recovery, so there was nothing to open")
		return nil
	}

	next := []string{c.plugin("save", name, "--out", name+".age", "--identity", "backup.key")}
	if mayHaveLost {
		c.explainLoss(n)
		next = slices.Insert(next, 0, "posnet tx lost")
	}
	c.Note("save the network again: the earlier file lacks the record of this recovery")
	return next
}

// explainLoss cannot say whether the lost blocks had payments: only their payers know.
func (c *Cluster) explainLoss(n *Object) {
	c.Note("if the backup lacked payments, they are undone: each payer lists its own, and repeats them with --repeat; " +
		"see docs/recovery.md#after-a-loss")
	for _, element := range n.Spec.values("webhooks") {
		if webhook, _ := element.(map[string]any); webhook["onLoss"] != "Notify" {
			c.Note(fmt.Sprintf("the webhook %s stops at the loss: undo its receiver's entries from the first lost height on, "+
				"and then set its field undone; see docs/webhooks.md#after-a-loss", Fields(webhook).text("name")))
		}
	}
}
