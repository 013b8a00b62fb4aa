package controllers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// ensureGenesis carries out the decision of policy.Genesis. It returns the genesis if it has stored one, and what a ceremony waits for.
func (r *Reconciler) ensureGenesis(ctx context.Context, o *observation, d policy.GenesisDecision, secret []byte, found *problems) (made *storedGenesis, waits string, err error) {
	switch d.Action {
	case policy.UseGenesis:
		r.memoryOf(o.net).identities = nil
		return nil, "", compareGenesis(o, o.genesis.Genesis, found)
	case policy.RecoverGenesis:
		made, err = r.recoverGenesis(ctx, o, d.Hash, secret, found)
		return made, "", err
	case policy.HoldCeremony:
		return r.holdCeremony(ctx, o, secret, found)
	}
	if d.Reason == v1alpha1.ReasonGenesisMissing {
		made, err = r.recreateGenesis(ctx, o, d.Hash, secret, found)
	}
	if made == nil && err == nil {
		found.add(d.Reason, "%s%s", d.Message, o.reportedGeneses())
	}
	return made, "", err
}

// reportedGeneses lists which pods run on which genesis, as the end of a message.
func (o *observation) reportedGeneses() (text string) {
	pods := map[string][]int32{}
	for _, v := range o.pods {
		if v.node != nil && v.node.GenesisHash != "" {
			pods[v.node.GenesisHash] = append(pods[v.node.GenesisHash], v.ordinal)
		}
	}
	for _, hash := range slices.Sorted(maps.Keys(pods)) {
		text += fmt.Sprintf("; genesis %s: %s", hash, policy.Names(pods[hash]))
	}
	return text
}

// compareGenesis reports where the genesis, such as that of an earlier network of this name, differs from the spec. The chain keeps it either way.
func compareGenesis(o *observation, g *chain.Genesis, found *problems) error {
	n := o.net
	if o.foreignGenesis {
		found.add(v1alpha1.ReasonGenesisMismatch, "ConfigMap %s holds the genesis of chain %s, of which this network has no keys: to take part in that chain, %s",
			desired.GenesisName(n.Name), g.ChainID, joinAdvice)
	}
	if o.foreignGenesis || n.Spec.Join != nil {
		return nil
	}
	differs, err := desired.GenesisDifference(n, g)
	if err != nil {
		return blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
	}
	if differs != "" {
		found.add(v1alpha1.ReasonGenesisMismatch,
			"the chain keeps the genesis of ConfigMap %s (%s), which differs from the spec: %s; see docs/troubleshooting.md#genesismismatch",
			desired.GenesisName(n.Name), g.Hash(), differs)
	}
	return nil
}

// recoverGenesis fetches a lost genesis from a node and stores it again. Its hash is known from status or from the nodes; in the
// second case the node must attest with the ceremony secret that it is a pod of this network.
func (r *Reconciler) recoverGenesis(ctx context.Context, o *observation, hash string, secret []byte, found *problems) (*storedGenesis, error) {
	var want chain.Hash
	if err := want.UnmarshalText([]byte(hash)); err != nil {
		return nil, blocked(v1alpha1.ReasonGenesisInvalid, "status.genesisHash: %v", err)
	}
	for _, v := range o.pods {
		if v.node == nil || v.node.GenesisHash != hash {
			continue
		}
		if o.net.Status.GenesisHash == "" {
			if _, err := r.Nodes.Attest(ctx, v.pod.Status.PodIP, secret, string(o.net.UID), v.ordinal); err != nil {
				nodeErrors.Inc()
				continue
			}
		}
		g, err := r.Nodes.Genesis(ctx, v.pod.Status.PodIP, want)
		if err != nil {
			nodeErrors.Inc()
			continue
		}
		// Whether nodes pruned by default is unknown; keeping all blocks loses nothing.
		stored, err := r.storeGenesis(ctx, o.net, g, false)
		if err != nil {
			return nil, err
		}
		r.Events.Eventf(o.net, stored.configMap, corev1.EventTypeWarning, "GenesisTakenBack", "TakeBackGenesis",
			"The lost genesis was restored from %s: %s", v.pod.Name, hash)
		return stored, compareGenesis(o, g, found)
	}
	found.add(v1alpha1.ReasonGenesisMissing,
		"genesis %s is lost, and no node that has it could return it yet; the operator never creates another", hash)
	return nil, nil
}

// storeGenesis creates the genesis ConfigMap, once. Of two operators, the Create of one fails, and its next reconcile reads what is
// stored. A crash leaves a complete genesis, or none. begins: no node has a block of the chain yet.
func (r *Reconciler) storeGenesis(ctx context.Context, n *v1alpha1.PoSNetwork, g *chain.Genesis, begins bool) (*storedGenesis, error) {
	file, err := g.MarshalFile() // not as a node gave it: pods of an older image may not read that form
	if err != nil {
		return nil, err
	}
	if begins && len(file) > chain.MaxGenesisBytes {
		return nil, blocked(v1alpha1.ReasonInvalidSpec,
			"the genesis would have %d bytes, at most %d are allowed: declare fewer allocations", len(file), chain.MaxGenesisBytes)
	}
	stored := desired.GenesisConfigMap(n, file, g.Hash().String(), begins)
	if err := r.create(ctx, stored); err != nil {
		return nil, err
	}
	return &storedGenesis{g, stored}, nil
}

// confirmNoGenesis reads the network and its genesis again from the API server, right before a genesis is created. It reports
// whether there is still none, and the network is unchanged.
func (r *Reconciler) confirmNoGenesis(ctx context.Context, n *v1alpha1.PoSNetwork) (bool, error) {
	now := &v1alpha1.PoSNetwork{}
	if found, err := read(ctx, r.Reader, n, n.Name, now); err != nil || !found {
		return false, err
	}
	if now.UID != n.UID || now.Generation != n.Generation || now.Status.GenesisHash != "" || !now.DeletionTimestamp.IsZero() {
		return false, nil
	}
	stored, err := read(ctx, r.Reader, n, desired.GenesisName(n.Name), &corev1.ConfigMap{})
	return !stored && err == nil, err
}

// holdCeremony creates the genesis from the identities of all validator pods. Nothing is written until each has attested its identity, and
// that it has no genesis, twice with the same result.
func (r *Reconciler) holdCeremony(ctx context.Context, o *observation, secret []byte, found *problems) (made *storedGenesis, waits string, err error) {
	waits = o.ceremonyBlockers()
	if waits != "" {
		return nil, waits, nil
	}
	version, old := protocolOf(o.pods)
	if o.net.Spec.Params.Staking != nil && version < 2 {
		found.add(v1alpha1.ReasonInvalidSpec, "spec.params.staking needs version 2 of the protocol, which the image of %s does not support: "+
			"set spec.image to a newer release, and the chain begins", policy.Names(old))
		return nil, "the image is too old for spec.params.staking", nil
	}
	first, waits, err := r.collectIdentities(ctx, o, secret, found)
	if err != nil || waits != "" {
		return nil, waits, err
	}
	ok, err := r.confirmNoGenesis(ctx, o.net)
	if err != nil {
		return nil, "", err
	}
	if !ok {
		return nil, "the network changed during the ceremony", nil
	}
	// A pod that was replaced since the first round has other keys or belongs to another network; collectIdentities compares.
	if _, waits, err = r.collectIdentities(ctx, o, secret, found); err != nil || waits != "" {
		return nil, waits, err
	}
	var accounts desired.Accounts
	if accounts.Treasury, err = r.ensureAccount(ctx, o.net, desired.TreasuryName(o.net.Name)); err != nil {
		return nil, "", err
	}
	if o.net.Spec.Faucet.Enabled {
		if accounts.Faucet, err = r.ensureAccount(ctx, o.net, desired.FaucetName(o.net.Name)); err != nil {
			return nil, "", err
		}
	}
	g, err := desired.Genesis(o.net, version, accounts, first)
	if err != nil {
		return nil, "", blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
	}
	if made, err = r.storeGenesis(ctx, o.net, g, true); err != nil {
		return nil, "", err
	}
	ceremonies.Inc()
	r.Events.Eventf(o.net, made.configMap, corev1.EventTypeNormal, "GenesisCreated", "HoldCeremony",
		"Created the genesis of %d validators: %s", len(first), g.Hash())
	if warning := g.Params.Warning(); warning != "" {
		r.Events.Eventf(o.net, nil, corev1.EventTypeWarning, "RulesAtRisk", "HoldCeremony", "spec.params: %s", warning)
	}
	return made, "", nil
}

// recreateGenesis restores a genesis that was lost before any node read it. The same network, accounts and identities give the
// same genesis; it is stored only if its hash is the one in status, else nil is returned. No key is generated here.
func (r *Reconciler) recreateGenesis(ctx context.Context, o *observation, hash string, secret []byte, found *problems) (*storedGenesis, error) {
	if o.ceremonyBlockers() != "" {
		return nil, nil
	}
	identities, waits, err := r.collectIdentities(ctx, o, secret, found)
	if err != nil || waits != "" {
		return nil, err
	}
	var accounts desired.Accounts
	for name, address := range map[string]*chain.Address{
		desired.TreasuryName(o.net.Name): &accounts.Treasury, desired.FaucetName(o.net.Name): &accounts.Faucet,
	} {
		s, err := r.secretNamed(ctx, o.net, name)
		if err != nil {
			return nil, err
		}
		if s != nil {
			*address, _ = accountAddress(s) // if it is missing and was part of the genesis, the hash will differ
		}
	}
	for version := range uint64(chain.HeaderVersion) { // the pods may support a newer one by now
		g, err := desired.Genesis(o.net, version+1, accounts, identities)
		if err != nil || g.Hash().String() != hash {
			continue
		}
		stored, err := r.storeGenesis(ctx, o.net, g, true)
		if err != nil {
			return nil, err
		}
		r.Events.Eventf(o.net, stored.configMap, corev1.EventTypeWarning, "GenesisRemade", "RemakeGenesis",
			"The genesis was lost before any node read it; the operator created the same one again from the same identities: %s", hash)
		return stored, nil
	}
	return nil, nil
}

// ceremonyBlockers lists what must happen before identities can be collected; empty if nothing.
func (o *observation) ceremonyBlockers() string {
	if o.set == nil {
		return "the validator pods do not exist yet"
	}
	if wanted := desired.Replicas(o.net); len(o.pods) != int(wanted) {
		return fmt.Sprintf("%d of %d validator pods exist", len(o.pods), wanted)
	}
	var missing []string
	for i, v := range o.pods {
		switch {
		case v.ordinal != int32(i):
			missing = append(missing, fmt.Sprintf("validator %d has no pod", i))
		case !bound(o.claim(v.ordinal)):
			missing = append(missing, fmt.Sprintf("the volume of validator %d is not bound", i))
		case !v.running():
			missing = append(missing, fmt.Sprintf("validator %d does not run yet", i))
		case v.node == nil:
			missing = append(missing, fmt.Sprintf("validator %d does not answer yet", i))
		case v.node.State != policy.StateAwaitingGenesis:
			missing = append(missing, fmt.Sprintf("validator %d is %s", i, v.node.State))
		}
	}
	return policy.FirstOf(missing, 3, ", ")
}

// collectIdentities has every pod attest its identity, and returns them by ordinal, which ceremonyBlockers has checked to be the order of
// the pods; or for what that waits. A refused identity is a problem too.
func (r *Reconciler) collectIdentities(ctx context.Context, o *observation, secret []byte, found *problems) (list []chain.Identity, waits string, err error) {
	type answer struct {
		identity chain.Identity
		err      error
	}
	answers := parallel.Map(o.pods, func(v *podView) (a answer) {
		a.identity, a.err = r.Nodes.Attest(ctx, v.pod.Status.PodIP, secret, string(o.net.UID), v.ordinal)
		return a
	})
	for ordinal, a := range answers {
		list = append(list, a.identity)
		if a.err != nil {
			nodeErrors.Inc()
		}
		if errors.Is(a.err, chainclient.ErrRefused) {
			found.add(v1alpha1.ReasonIdentityRefused, "validator %d: %v", ordinal, a.err)
			waits = fmt.Sprintf("the identity of validator %d is refused", ordinal)
		} else if a.err != nil && waits == "" {
			waits = fmt.Sprintf("validator %d does not prove its identity yet", ordinal)
		}
	}
	if waits != "" {
		return nil, waits, ctx.Err()
	}
	m := r.memoryOf(o.net) // if a pod has changed since the last collection, that starts again
	for ordinal, id := range list[:min(len(list), len(m.identities))] {
		if before := m.identities[ordinal]; before != id {
			waits = fmt.Sprintf("validator %d changed its identity; collecting again", ordinal)
			r.Events.Eventf(o.net, nil, corev1.EventTypeWarning, "IdentityChanged", "HoldCeremony",
				"Validator %d changed its identity from %s to %s during the ceremony, which starts again", ordinal, before.Address, id.Address)
		}
	}
	m.identities = list
	return list, waits, nil
}
