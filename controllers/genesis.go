package controllers

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// genesisResult is what a step about the genesis has done or found. It is valid after an error too.
type genesisResult struct {
	created  *storedGenesis // the genesis that this reconcile has stored; nil if it has stored none
	waits    string         // what the genesis waits for
	problems problems
}

// ensureGenesis stores a genesis if there is none, and checks the one that there is. secret is the ceremony secret.
func (r *Reconciler) ensureGenesis(
	ctx context.Context, o *observation, d policy.GenesisDecision, secret []byte, peeringPods int32,
) (genesisResult, error) {
	if o.net.Spec.Join != nil {
		return r.joinChain(ctx, o, d, secret, peeringPods)
	}
	return r.followGenesisDecision(ctx, o, d, secret)
}

// followGenesisDecision carries out the decision of policy.Genesis.
func (r *Reconciler) followGenesisDecision(
	ctx context.Context, o *observation, d policy.GenesisDecision, secret []byte,
) (genesisResult, error) {
	switch d.Action {
	case policy.UseGenesis:
		r.memoryOf(o.net).identities = nil
		found, err := o.compareGenesis(o.genesis.Genesis)
		return genesisResult{problems: found}, err
	case policy.RecoverGenesis:
		return r.recoverGenesis(ctx, o, d.Hash, secret)
	case policy.HoldCeremony:
		if o.net.Spec.Restore != nil {
			return genesisResult{waits: awaitsBackup}, nil
		}
		if o.net.Spec.Recovery != nil { // a ceremony would begin another chain
			return genesisResult{waits: "spec.recovery is set, so no new chain begins"}, nil
		}
		return r.holdCeremony(ctx, o, secret)
	}

	if d.Reason == v1alpha1.ReasonGenesisMissing && o.restore.Fill {
		return genesisResult{waits: awaitsBackup}, nil
	}
	unresolved := problem(d.Reason, "%s%s", d.Message, o.reportedGeneses())
	if d.Reason != v1alpha1.ReasonGenesisMissing {
		return genesisResult{problems: problems{unresolved}}, nil
	}
	result, err := r.recreateGenesis(ctx, o, d.Hash, secret)
	if err == nil && result.created == nil {
		result.problems = append(result.problems, unresolved)
	}
	return result, err
}

// reportedGeneses lists which pods run on which genesis, as the end of a message.
func (o *observation) reportedGeneses() (text string) {
	pods := map[string][]int32{}
	for _, v := range o.withGenesis() {
		pods[v.node.GenesisHash] = append(pods[v.node.GenesisHash], v.ordinal)
	}
	for _, hash := range slices.Sorted(maps.Keys(pods)) {
		text += fmt.Sprintf("; genesis %s: %s", hash, policy.Names(pods[hash]))
	}
	return text
}

// compareGenesis reports where a genesis, such as that of an earlier network of this name, differs from the spec. The
// chain keeps it either way.
func (o *observation) compareGenesis(g *chain.Genesis) (problems, error) {
	n := o.net
	if o.foreignGenesis {
		return problems{problem(v1alpha1.ReasonGenesisMismatch,
			"ConfigMap %s holds the genesis of chain %s, of which this network has no keys: to take part in that chain, %s",
			desired.GenesisName(n.Name), g.ChainID, joinAdvice)}, nil
	}
	if n.Spec.Join != nil {
		return nil, nil
	}

	differs, err := desired.GenesisDifference(n, g)
	if err != nil {
		return nil, blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
	}
	if differs == "" {
		return nil, nil
	}
	return problems{problem(v1alpha1.ReasonGenesisMismatch,
		"the chain keeps the genesis of ConfigMap %s (%s), which differs from the spec: %s; "+
			"see docs/troubleshooting.md#genesismismatch",
		desired.GenesisName(n.Name), g.Hash(), differs)}, nil
}

// recoverGenesis fetches a lost genesis from a node and stores it again. Its hash is known from status or from the
// nodes; in the second case the node must attest with the ceremony secret that it is a pod of this network.
func (r *Reconciler) recoverGenesis(ctx context.Context, o *observation, hash string, secret []byte) (genesisResult, error) {
	var want chain.Hash
	if err := want.UnmarshalText([]byte(hash)); err != nil {
		return genesisResult{}, blocked(v1alpha1.ReasonGenesisInvalid, "status.genesisHash: %v", err)
	}

	var failed []string
	for _, v := range o.withGenesis() { // all report this one, or there would be a conflict
		if o.net.Status.GenesisHash == "" {
			proof := r.attest(ctx, o.net, v, secret)
			if proof.err != nil {
				failed = append(failed, failedRequest("the identity of "+v.pod.Name, proof.err))
				continue
			}
		}
		g, err := r.Nodes.Genesis(ctx, v.pod.Status.PodIP, v.token.value, want)
		if err != nil {
			failed = append(failed, failedRequest("the genesis from "+v.pod.Name, err))
			continue
		}

		// Whether nodes pruned by default is unknown; keeping all blocks loses nothing. A restored chain has them in its backup.
		created, err := r.storeGenesis(ctx, o, g, o.restore.Fill)
		if err != nil {
			return genesisResult{}, err
		}
		r.Events.Eventf(o.net, created.configMap, corev1.EventTypeWarning, "GenesisTakenBack", "TakeBackGenesis",
			"The lost genesis was restored from %s: %s", v.pod.Name, hash)
		found, err := o.compareGenesis(g)
		return genesisResult{created: created, problems: found}, err
	}

	lost := problem(v1alpha1.ReasonGenesisMissing,
		"genesis %s is lost, and no node that has it could return it yet; the operator never creates another%s",
		hash, policy.FirstOf(failed, 2, "; ", " (%s)"))
	lost.Transient = o.restore.Fill // restored pods of a private chain may have yet to get the tokens
	return genesisResult{problems: problems{lost}}, nil
}

// recreateGenesis restores a genesis that was lost before any node read it. The same network, accounts and identities
// give the same genesis; it is stored only if its hash is the one in status. No key is generated here.
func (r *Reconciler) recreateGenesis(ctx context.Context, o *observation, hash string, secret []byte) (genesisResult, error) {
	n := o.net
	identities, pending := r.collectIdentities(ctx, o, secret)
	if identities == nil {
		return pending, ctx.Err()
	}
	accounts, err := r.storedAccounts(ctx, n)
	if err != nil {
		return genesisResult{}, err
	}

	for version := uint64(1); version <= chain.HeaderVersion; version++ { // the pods may support a newer one by now
		g, err := desired.Genesis(n, version, accounts, identities)
		if err != nil || g.Hash().String() != hash {
			continue
		}
		created, err := r.storeGenesis(ctx, o, g, true)
		if err != nil {
			return genesisResult{}, err
		}
		r.Events.Eventf(n, created.configMap, corev1.EventTypeWarning, "GenesisRemade", "RemakeGenesis",
			"The genesis was lost before any node read it; "+
				"the operator created the same one again from the same identities: %s", hash)
		return genesisResult{created: created}, nil
	}
	return genesisResult{}, nil
}

// storeGenesis creates the genesis ConfigMap, once. Of two operators, the Create of one fails, and its next reconcile
// reads what is stored. A crash leaves a complete genesis, or none. newChain means that no node has a block yet.
func (r *Reconciler) storeGenesis(ctx context.Context, o *observation, g *chain.Genesis, newChain bool) (*storedGenesis, error) {
	file, err := g.MarshalFile() // not as a node gave it: pods of an older image may not read that form
	if err != nil {
		return nil, err
	}
	if newChain && len(file) > chain.MaxGenesisBytes {
		return nil, blocked(v1alpha1.ReasonInvalidSpec,
			"the genesis would have %d bytes, at most %d are allowed: declare fewer allocations",
			len(file), chain.MaxGenesisBytes)
	}

	configMap := desired.GenesisConfigMap(o.net, file, g.Hash().String(), newChain)
	if o.hasCurrentDefaults() {
		configMap.Annotations[desired.DefaultsAnnotation] = desired.DefaultsVersion
	}
	if o.beginsWithVersion3() {
		configMap.Annotations[desired.InitialProtocolAnnotation] = "3"
	}
	if err := r.create(ctx, configMap); err != nil {
		return nil, err
	}
	return &storedGenesis{g, configMap}, nil
}

// confirmNoGenesis reads the network and its genesis again from the API server, right before a genesis is created. It
// reports whether there is still none, and the network is unchanged.
func (r *Reconciler) confirmNoGenesis(ctx context.Context, n *v1alpha1.PoSNetwork) (bool, error) {
	latest := &v1alpha1.PoSNetwork{}
	found, err := read(ctx, r.Reader, n, n.Name, latest)
	if err != nil || !found {
		return false, err
	}
	unchanged := latest.UID == n.UID && latest.Generation == n.Generation && latest.DeletionTimestamp.IsZero()
	if !unchanged || latest.Status.GenesisHash != "" {
		return false, nil
	}

	stored, err := read(ctx, r.Reader, n, desired.GenesisName(n.Name), &corev1.ConfigMap{})
	if err != nil {
		return false, err
	}
	return !stored, nil
}
