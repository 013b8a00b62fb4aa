package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// pass is one reconcile of a network. Its methods are the steps that the package comment lists; each may use what earlier ones have set. Those
// that only pass on what [Reconciler] returns are here.
type pass struct {
	r              *Reconciler
	o              *observation
	d              *decision
	found          *problems
	ceremonySecret *corev1.Secret
	secret         []byte // that ceremonySecret contains
}

func (p *pass) observe(ctx context.Context) (err error) {
	p.o, err = p.r.observe(ctx, p.o.net)
	p.d.templates = p.o.templates
	return err
}

func (p *pass) decide(ctx context.Context) (err error) {
	p.d, err = p.r.decide(ctx, p.o, p.found)
	return err
}

func (p *pass) trust(ctx context.Context) error {
	p.d.TrustedBlock = p.r.chooseTrustedBlock(ctx, p.o, p.d.genesisHash(p.o), p.d.scale.Replicas, p.found)
	if invited := p.o.invitedBlock(); invited.Height > p.d.TrustedBlock.Height {
		p.d.TrustedBlock = invited
	}
	return nil
}

func (p *pass) workload(ctx context.Context) (err error) {
	if p.o, err = p.r.disableRollingUpdate(ctx, p.o); err != nil {
		return err
	}
	p.d.templates, p.d.templateChanging, err = p.r.applyWorkload(ctx, p.o, p.d, p.found)
	return err
}

func (p *pass) genesis(ctx context.Context) (err error) {
	var made *storedGenesis
	if p.o.net.Spec.Join != nil {
		made, p.d.ceremonyWaits, err = p.joinGenesis(ctx)
	} else {
		made, p.d.ceremonyWaits, err = p.r.ensureGenesis(ctx, p.o, p.d.genesis, p.secret, p.found)
	}
	if made != nil {
		next := *p.o
		next.genesis = made
		p.o = &next
	}
	return err
}

func (p *pass) stake(ctx context.Context) error {
	p.d.stakeWaits, p.d.scale = p.r.syncStake(ctx, p.o, p.d.stake, p.d.scale, p.found)
	return nil
}
