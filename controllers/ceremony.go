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

// genesis is the step that stores one if there is none. Later steps observe it.
func (p *pass) genesis(ctx context.Context) error {
	if p.o.net.Spec.Join != nil {
		return p.joinGenesis(ctx)
	}
	return p.ensureGenesis(ctx)
}

// ensureGenesis carries out the decision of policy.Genesis.
func (p *pass) ensureGenesis(ctx context.Context) error {
	d := p.d.genesis
	switch d.Action {
	case policy.UseGenesis:
		p.r.memoryOf(p.o.net).identities = nil
		return p.compareGenesis()
	case policy.RecoverGenesis:
		return p.recoverGenesis(ctx, d.Hash)
	case policy.HoldCeremony:
		return p.holdCeremony(ctx)
	}
	if d.Reason == v1alpha1.ReasonGenesisMissing {
		if err := p.recreateGenesis(ctx, d.Hash); err != nil || p.o.genesis != nil {
			return err
		}
	}
	p.found.add(d.Reason, "%s%s", d.Message, p.o.reportedGeneses())
	return nil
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

// compareGenesis reports where the genesis, such as that of an earlier network of this name, differs from the spec. The chain keeps it either way.
func (p *pass) compareGenesis() error {
	o, n, g := p.o, p.o.net, p.o.genesis.Genesis
	if o.foreignGenesis {
		p.found.add(v1alpha1.ReasonGenesisMismatch, "ConfigMap %s holds the genesis of chain %s, of which this network has no keys: to take part in that chain, %s",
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
		p.found.add(v1alpha1.ReasonGenesisMismatch,
			"the chain keeps the genesis of ConfigMap %s (%s), which differs from the spec: %s; see docs/troubleshooting.md#genesismismatch",
			desired.GenesisName(n.Name), g.Hash(), differs)
	}
	return nil
}

// recoverGenesis fetches a lost genesis from a node and stores it again. Its hash is known from status or from the nodes; in the
// second case the node must attest with the ceremony secret that it is a pod of this network.
func (p *pass) recoverGenesis(ctx context.Context, hash string) error {
	var want chain.Hash
	if err := want.UnmarshalText([]byte(hash)); err != nil {
		return blocked(v1alpha1.ReasonGenesisInvalid, "status.genesisHash: %v", err)
	}
	for _, v := range p.o.withGenesis() { // all report this one, or there would be a conflict
		if p.o.net.Status.GenesisHash == "" && !answered(p.attest(ctx, v).err) {
			continue
		}
		g, err := p.r.Nodes.Genesis(ctx, v.pod.Status.PodIP, want)
		if !answered(err) {
			continue
		}
		// Whether nodes pruned by default is unknown; keeping all blocks loses nothing.
		if err := p.storeGenesis(ctx, g, false); err != nil {
			return err
		}
		p.r.Events.Eventf(p.o.net, p.o.genesis.configMap, corev1.EventTypeWarning, "GenesisTakenBack", "TakeBackGenesis",
			"The lost genesis was restored from %s: %s", v.pod.Name, hash)
		return p.compareGenesis()
	}
	p.found.add(v1alpha1.ReasonGenesisMissing,
		"genesis %s is lost, and no node that has it could return it yet; the operator never creates another", hash)
	return nil
}

// storeGenesis creates the genesis ConfigMap, once. Of two operators, the Create of one fails, and its next reconcile reads what is
// stored. A crash leaves a complete genesis, or none. begins: no node has a block of the chain yet.
func (p *pass) storeGenesis(ctx context.Context, g *chain.Genesis, begins bool) error {
	file, err := g.MarshalFile() // not as a node gave it: pods of an older image may not read that form
	if err != nil {
		return err
	}
	if begins && len(file) > chain.MaxGenesisBytes {
		return blocked(v1alpha1.ReasonInvalidSpec,
			"the genesis would have %d bytes, at most %d are allowed: declare fewer allocations", len(file), chain.MaxGenesisBytes)
	}
	next := *p.o
	next.genesis = &storedGenesis{g, desired.GenesisConfigMap(p.o.net, file, g.Hash().String(), begins)}
	if err = p.r.create(ctx, next.genesis.configMap); err == nil {
		p.o = &next
	}
	return err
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
func (p *pass) holdCeremony(ctx context.Context) error {
	r, n := p.r, p.o.net
	version, old := protocolOf(p.o.pods)
	if n.Spec.Params.Staking != nil && version < 2 && p.o.ceremonyBlockers() == "" {
		p.found.add(v1alpha1.ReasonInvalidSpec, "spec.params.staking needs version 2 of the protocol, which the image of %s does not support: "+
			"set spec.image to a newer release, and the chain begins", policy.Names(old))
		p.d.ceremonyWaits = "the image is too old for spec.params.staking"
		return nil
	}
	if p.collectIdentities(ctx) == nil {
		return ctx.Err()
	}
	if ok, err := r.confirmNoGenesis(ctx, n); err != nil {
		return err
	} else if !ok {
		p.d.ceremonyWaits = "the network changed during the ceremony"
		return nil
	}
	// A pod that was replaced since the first round has other keys or belongs to another network; collectIdentities compares.
	identities := p.collectIdentities(ctx)
	if identities == nil {
		return ctx.Err()
	}
	var accounts desired.Accounts
	var err error
	if accounts.Treasury, err = r.ensureAccount(ctx, n, desired.TreasuryName(n.Name)); err == nil && n.Spec.Faucet.Enabled {
		accounts.Faucet, err = r.ensureAccount(ctx, n, desired.FaucetName(n.Name))
	}
	if err != nil {
		return err
	}
	g, err := desired.Genesis(n, version, accounts, identities)
	if err != nil {
		return blocked(v1alpha1.ReasonInvalidSpec, "%v", err)
	}
	if err := p.storeGenesis(ctx, g, true); err != nil {
		return err
	}
	ceremonies.Inc()
	r.Events.Eventf(n, p.o.genesis.configMap, corev1.EventTypeNormal, "GenesisCreated", "HoldCeremony",
		"Created the genesis of %d validators: %s", len(identities), g.Hash())
	if warning := g.Params.Warning(); warning != "" {
		r.Events.Eventf(n, nil, corev1.EventTypeWarning, "RulesAtRisk", "HoldCeremony", "spec.params: %s", warning)
	}
	return nil
}

// recreateGenesis restores a genesis that was lost before any node read it. The same network, accounts and identities give the
// same genesis; it is stored only if its hash is the one in status. No key is generated here.
func (p *pass) recreateGenesis(ctx context.Context, hash string) error {
	n, identities := p.o.net, p.collectIdentities(ctx)
	if identities == nil {
		return ctx.Err()
	}
	var accounts desired.Accounts
	for name, address := range map[string]*chain.Address{
		desired.TreasuryName(n.Name): &accounts.Treasury, desired.FaucetName(n.Name): &accounts.Faucet,
	} {
		s, err := p.r.secretNamed(ctx, n, name)
		if err != nil {
			return err
		}
		if s != nil {
			*address, _ = accountAddress(s) // if it is missing and was part of the genesis, the hash will differ
		}
	}
	for version := range uint64(chain.HeaderVersion) { // the pods may support a newer one by now
		if g, err := desired.Genesis(n, version+1, accounts, identities); err == nil && g.Hash().String() == hash {
			if err = p.storeGenesis(ctx, g, true); err == nil {
				p.r.Events.Eventf(n, p.o.genesis.configMap, corev1.EventTypeWarning, "GenesisRemade", "RemakeGenesis",
					"The genesis was lost before any node read it; the operator created the same one again from the same identities: %s", hash)
			}
			return err
		}
	}
	return nil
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
	return policy.FirstOf(missing, 3, ", ", "%s")
}

// attestation is the answer of a pod to the request to prove its identity.
type attestation struct {
	identity chain.Identity
	err      error
}

func (p *pass) attest(ctx context.Context, v *podView) (a attestation) {
	a.identity, a.err = p.r.Nodes.Attest(ctx, v.pod.Status.PodIP, p.secret, string(p.o.net.UID), v.ordinal)
	return a
}

// collectIdentities has every pod attest its identity, and returns them by ordinal, which ceremonyBlockers has checked to be the order of
// the pods; or nil, and the decision has for what that waits. A refused identity is a problem too.
func (p *pass) collectIdentities(ctx context.Context) (list []chain.Identity) {
	waits := &p.d.ceremonyWaits
	if *waits = p.o.ceremonyBlockers(); *waits != "" {
		return nil
	}
	for ordinal, a := range parallel.Map(p.o.pods, func(v *podView) attestation { return p.attest(ctx, v) }) {
		switch {
		case answered(a.err):
			list = append(list, a.identity)
		case errors.Is(a.err, chainclient.ErrRefused):
			p.found.add(v1alpha1.ReasonIdentityRefused, "validator %d: %v", ordinal, a.err)
			*waits = fmt.Sprintf("the identity of validator %d is refused", ordinal)
		case *waits == "":
			*waits = fmt.Sprintf("validator %d does not prove its identity yet", ordinal)
		}
	}
	if *waits != "" {
		return nil
	}
	m := p.r.memoryOf(p.o.net) // if a pod has changed since the last collection, that starts again
	for ordinal, id := range list[:min(len(list), len(m.identities))] {
		if before := m.identities[ordinal]; before != id {
			*waits = fmt.Sprintf("validator %d changed its identity; collecting again", ordinal)
			p.r.Events.Eventf(p.o.net, nil, corev1.EventTypeWarning, "IdentityChanged", "HoldCeremony",
				"Validator %d changed its identity from %s to %s during the ceremony, which starts again", ordinal, before.Address, id.Address)
		}
	}
	if m.identities = list; *waits != "" {
		return nil
	}
	return list
}
