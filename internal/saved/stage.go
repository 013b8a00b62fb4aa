package saved

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// stage is what a namespace has of the network before a restore from the continuous backup.
type stage int

const (
	stageAbsent    stage = iota // no PoSNetwork
	stageWaiting                // one without a genesis, as GitOps applies it beside its archive
	stageLost                   // one of this chain that reports ChainLost
	stageRestoring              // one that restores this chain, and has adopted no recovery since
	stageRecovered              // one that has, and is not opened yet
)

// checkChain refuses a namespace in which this name stands for another chain.
func (r *restoration) checkChain() error {
	if r.live != nil && r.live.Metadata.DeletionTimestamp != "" {
		return fmt.Errorf("the PoSNetwork %s is being deleted: wait until it is gone, and repeat this command", r.name)
	}

	var stored string
	if hash := hashOfGenesis(r.present[configMap(r.name+genesisSuffix)]); !hash.IsZero() {
		stored = hash.String()
	}
	for _, other := range []string{stored, r.live.chain()} {
		if other != "" && other != r.file.GenesisHash.String() {
			return &otherChainError{fmt.Sprintf("%s in the namespace %s has another chain, with the genesis %s; the file has %s. "+
				"Nothing was changed: check the file, the namespace and the context", r.name, r.Namespace, other, r.file.GenesisHash)}
		}
	}
	return nil
}

// otherChainError is the refusal of [restoration.checkChain].
type otherChainError struct{ text string }

func (e *otherChainError) Error() string { return e.text }

// adviseOnNewChain adds to that refusal how a whole network gets its place back. Other errors stay as they are.
func (c *Cluster) adviseOnNewChain(err error, name string) error {
	if _, isOther := errors.AsType[*otherChainError](err); !isOther {
		return err
	}
	return fmt.Errorf("%w.\nIf GitOps has begun that chain after the loss, suspend its sync, or remove spec.backup.otherChains "+
		"from Git.\nThen destroy that chain, with all its payments and keys, and repeat this command:\n%s", err, c.deleteCommands(name))
}

// deletion returns the commands that remove a network with what outlives it.
func (c *Cluster) deletion(name string) []string {
	return []string{
		c.Command("delete", "posnet", name, "--ignore-not-found", "--cascade=foreground"),
		c.Command("delete", "pvc,configmap,secret", "--selector="+networkLabel+"="+name),
	}
}

// deleteCommands is [Cluster.deletion] for a message.
func (c *Cluster) deleteCommands(name string) string {
	return "  " + strings.Join(c.deletion(name), "\n  ") + "\nIf you have made claims such as " + firstClaim(name).Name +
		" yourself, without that label, delete them by name. Retained volumes stay until you delete them: " +
		"see docs/backup.md#delete-retained-volumes"
}

// findStage refuses a network that lives, here or in another namespace.
func (r *restoration) findStage(ctx context.Context) error {
	if r.live == nil {
		if err := r.checkNoRemains(); err != nil {
			return err
		}
		r.warnOfRetainedVolumes(ctx)
		return r.checkNoOriginal(ctx)
	}

	status := &r.live.Status
	hasGenesis := status.GenesisHash != "" || r.present[configMap(r.name+genesisSuffix)] != nil
	restores := r.live.Spec.has("restore")
	switch {
	case restores && (!hasGenesis || status.awaitsRecovery()):
		r.stage = stageRestoring
	case !hasGenesis:
		r.stage = stageWaiting
	case status.reports(reasonChainLost):
		r.stage = stageLost
	case restores && r.access != nil:
		r.stage = stageRecovered
	default:
		return fmt.Errorf("%s in the namespace %s has this chain, and does not report ChainLost. Nothing was changed.\n"+
			"To rehearse a restore, add --rehearsal and name another namespace. To put one object back, add --only NAME.\n"+
			"If its ledger seems lost, see %s", r.name, r.Namespace, r.plugin("status", r.name))
	}

	if err := r.checkSameChoices(); err != nil || r.stage == stageRecovered {
		return err
	}
	return r.checkNoOriginal(ctx)
}

// checkNoRemains refuses volumes that a deleted PoSNetwork has left: they may have more blocks than the backup.
func (r *restoration) checkNoRemains() error {
	remains := cmp.Or(r.present[firstClaim(r.name)], r.present[configMap(r.name+genesisSuffix)])
	if remains == nil {
		return nil
	}
	return fmt.Errorf("%s is left from an earlier network, whose volumes may have more blocks than the backup. "+
		"Nothing was changed.\nTo continue with these volumes, add --volumes. To give them up, run these commands, "+
		"and repeat this one:\n%s", remains.Ref(), r.deleteCommands(r.name))
}

// sameChain returns the other networks of this chain in the cluster, without rehearsals. It warns if it may not look.
func (r *restoration) sameChain(ctx context.Context) ([]*Object, error) {
	all, err := r.read(ctx, "get", networks, "--all-namespaces")
	if isForbidden(err) {
		r.Warn("you may not list the networks of other namespaces: make sure yourself that none runs this chain")
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(n *Object) bool {
		isThis := n.Metadata.Namespace == r.Namespace && n.Metadata.Name == r.name
		return isThis || n.isRehearsal() || n.chain() != r.file.GenesisHash.String()
	}), nil
}

// checkNoOriginal refuses a second real network of a chain that runs. It warns of one that is stopped or has halted.
func (r *restoration) checkNoOriginal(ctx context.Context) error {
	if r.Rehearsal {
		return nil
	}
	others, err := r.sameChain(ctx)
	for _, n := range others {
		other := n.Metadata.Name + " in the namespace " + n.Metadata.Namespace
		if n.Status.condition("Available").isTrue() {
			return fmt.Errorf("this chain runs as %s, and a restore would fork it. Nothing was changed.\n"+
				"To rehearse a restore, add --rehearsal. If that is another owner, join it: see docs/owners.md", other)
		}
		r.Warn(fmt.Sprintf("%s has this chain too. If its validators ever start again, there are two chains: "+
			"delete it before you plan a recovery", other))
	}
	return err
}

// checkSameChoices refuses what would have no effect on the network that exists, or only on some of its pods.
func (r *restoration) checkSameChoices() error {
	isRehearsal, status := r.live.isRehearsal(), &r.live.Status
	if r.Rehearsal && !isRehearsal {
		return fmt.Errorf("%s in the namespace %s is no rehearsal: name another namespace with -n", r.name, r.Namespace)
	}
	if !r.Rehearsal && isRehearsal {
		return fmt.Errorf("%s in the namespace %s is a rehearsal, which never becomes the real network: "+
			"add --rehearsal, or name another namespace with -n", r.name, r.Namespace)
	}

	begun := r.stage == stageRestoring || r.stage == stageRecovered
	nothingRestored := status.reports(reasonRestoreFailed) && len(status.unstartedPods()) == len(status.Validators)
	if before := r.live.Spec.text("restore.before"); begun && !nothingRestored && before != r.Before {
		return fmt.Errorf("the restore has begun with --before=%q, and filled volumes stay as they are. Give the same value, "+
			"or destroy these volumes, and repeat this command:\n%s", before, r.deleteCommands(r.name))
	}
	if r.live.Spec.isTrue("stopped") || r.live.Spec.isTrue("paused") {
		return fmt.Errorf("%s is stopped or paused, so no pod would restore: unset spec.stopped and spec.paused", r.name)
	}
	return nil
}
