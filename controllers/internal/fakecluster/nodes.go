package fakecluster

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Running are the pods that exist.
func (w *Cluster) Running() ([]corev1.Pod, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.Stale {
		var pods corev1.PodList
		if err := w.API.List(context.Background(), &pods, client.MatchingLabels(desired.SelectorLabels(Name))); err != nil {
			return nil, err
		}
		w.live, w.Stale = pods.Items, false
	}
	return w.live, nil
}

// Host finds the node behind an address, as the network would.
func (w *Cluster) Host(host string) (*Disk, int32, error) {
	pods, err := w.Running()
	if err != nil {
		return nil, 0, err
	}
	for i := range pods {
		if p := &pods[i]; p.Status.PodIP == host && !w.Down[host] {
			ordinal, _ := desired.Ordinal(Name, p.Name)
			if w.podFailure(p, ordinal) != nil || w.Unplaced[ordinal] {
				break
			}
			return w.Disks[desired.ClaimName(Name, ordinal)], ordinal, nil
		}
	}
	return nil, 0, ErrDown
}

// imageAt is the image of the pod with an IP address.
func (w *Cluster) imageAt(host string) string {
	pods, _ := w.Running()
	for _, p := range pods {
		if p.Status.PodIP == host {
			return desired.ImageOf(&p.Spec)
		}
	}
	return ""
}

// The methods of Nodes.

func (w *Cluster) Node(_ context.Context, host string) (chainclient.Node, error) {
	d, ordinal, err := w.Host(host)
	if err != nil {
		return chainclient.Node{}, err
	}
	n := chainclient.Node{Version: "v1", State: api.StateAwaitingGenesis, Ordinal: uint64(ordinal), Address: d.AccountKey.Public()}
	n.PeerKey = d.Peer.Public()
	if !w.Released[ordinal] {
		n.Protocol, n.ListenPort = &api.Protocol{Known: chain.HeaderVersion}, desired.PeerPort
		if w.Knows3 != "" && w.imageAt(host) == w.Knows3 {
			n.Protocol.Known = chain.Version3
		}
	}
	if d.StartedFrom != nil {
		if n.Protocol != nil {
			n.Protocol.Version = w.ledgerOf(d).version()
		}
		n.State, n.GenesisHash, n.ChainID, n.Height = api.StateRunning, d.Hash.String(), d.StartedFrom.ChainID, w.Height()
		n.Validator = true
	}
	if w.Busy {
		n.Signed = new(uint64)
	}
	if w.Full[desired.ClaimName(Name, ordinal)] {
		n.Reason = api.ReasonDiskFull
	}
	n.FirstHeight, n.Message = w.First, w.Says[ordinal]
	if disk, set := w.Room[ordinal]; set {
		n.Disk = w.reportedDisk(host, disk)
	} else if d.StartedFrom != nil {
		n.Disk = w.reportedDisk(host, chainclient.Disk{SizeBytes: 1 << 40, FreeBytes: 1 << 40})
	}
	if why := w.Joins[ordinal]; why != "" {
		n.State, n.Reason, n.Height, n.FirstHeight = api.StateStarting, why, 0, 0
		if why == api.ReasonHistoryMissing {
			n.State = api.StateCatchingUp
		}
	}
	if n.Reason == api.ReasonJoiningBySnapshot {
		progress, problem, _ := strings.Cut(n.Message, "; ")
		n.Download = &api.Download{Seeking: strings.HasPrefix(progress, "looking"), Progress: progress, Problem: problem}
	}
	return n, nil
}

// reportedDisk is a disk as the node at an address reports it.
func (w *Cluster) reportedDisk(host string, disk chainclient.Disk) *chainclient.Disk {
	disk.PrunableBytes = cmp.Or(disk.PrunableBytes, new(uint64))
	if w.Release10 != "" && w.imageAt(host) == w.Release10 {
		disk.PrunableBytes = nil
	}
	return &disk
}

// Height moves with the clock, a block a second, unless the chain is stuck.
func (w *Cluster) Height() uint64 {
	if w.Stuck {
		return 7
	}
	return uint64(w.Clock.Sub(time.Unix(1_700_000_000, 0)) / time.Second)
}

func (w *Cluster) online(genesis chain.Hash) map[chain.Address]bool {
	online := map[chain.Address]bool{}
	for _, o := range w.Others {
		online[o.AccountKey.Public()] = !o.Away
	}
	for _, d := range w.Disks {
		if w.Lagging {
			online[d.AccountKey.Public()] = true
		}
	}
	pods, err := w.Running()
	if err != nil {
		return nil
	}
	for i := range pods {
		p := &pods[i]
		ordinal, _ := desired.Ordinal(Name, p.Name)
		d := w.Disks[desired.ClaimName(Name, ordinal)]
		runs := !w.Down[p.Status.PodIP] && w.podFailure(p, ordinal) == nil && !w.Unplaced[ordinal]
		if d.StartedFrom != nil && d.Hash == genesis && runs {
			online[d.AccountKey.Public()] = true
		}
	}
	for _, a := range w.Trailing {
		online[a] = false
	}
	return online
}

func (w *Cluster) Validators(_ context.Context, host, _ string) (chainclient.Validators, error) {
	d, _, err := w.Host(host)
	if err != nil || d.StartedFrom == nil {
		return chainclient.Validators{}, errors.Join(err, ErrDown)
	}
	online := w.online(d.Hash)
	l := w.ledgerOf(d)
	v := chainclient.Validators{TotalStake: l.Last.Next.Total(), Validators: l.validators(w.addresses(d.StartedFrom))}
	if v.Full = w.Crowd; v.Full { // others, which are left out here, take the places of those who are no members
		v.Validators = slices.DeleteFunc(v.Validators, func(one chainclient.Validator) bool { return one.Stake == 0 })
	}
	for i := range v.Validators {
		one := &v.Validators[i]
		one.Online = online[one.Address]
		one.Trailing = one.Stake > 0 && slices.Contains(w.Trailing, one.Address)
	}
	v.Owners = w.owners(v.Validators)
	return v, nil
}

func (w *Cluster) Status(ctx context.Context, host, token string) (chainclient.Status, error) {
	v, err := w.Validators(ctx, host, token)
	if err != nil {
		return chainclient.Status{}, err
	}
	s := chainclient.Status{Height: w.Height(), TotalStake: api.Units(v.TotalStake), Idle: !w.Stuck && !w.Busy, BlockTime: api.TimeOf(w.Clock)}
	s.BlockHash, _ = w.BlockHash(ctx, host, token, s.Height)
	for _, one := range v.Validators {
		if one.Online {
			s.OnlineStake += api.Units(one.Stake)
		}
		if one.Trailing {
			s.TrailingStake += api.Units(one.Stake)
		}
	}
	return s, nil
}

func (w *Cluster) TooOld(_ context.Context, host, _ string) (bool, error) {
	pods, err := w.Running()
	return slices.ContainsFunc(pods, func(p corev1.Pod) bool {
		return p.Status.PodIP == host && desired.ImageOf(&p.Spec) == w.TooOldImage
	}), err
}

func (w *Cluster) BlockHash(_ context.Context, host, _ string, height uint64) (chain.Hash, error) {
	d, ordinal, err := w.Host(host)
	if err != nil || d.StartedFrom == nil || w.Joins[ordinal] != "" || height > w.Height() || height < w.First {
		return chain.Hash{}, errors.Join(err, ErrDown)
	}
	if w.Forked[ordinal] {
		height += 1000
	}
	return chain.Sum(fmt.Appendf(nil, "block %d", height)), nil
}

func (w *Cluster) HasTransactions(_ context.Context, _, _ string, after, tip uint64) (bool, error) {
	return after < w.PaidAt && w.PaidAt <= tip, nil
}

// Attest answers as a node does and checks as chainclient does.
func (w *Cluster) Attest(ctx context.Context, host string, secret []byte, networkUID string, ordinal int32) (chain.Identity, error) {
	d, own, err := w.Host(host)
	if err != nil {
		return chain.Identity{}, err
	}
	s := &corev1.Secret{}
	if err := w.API.Get(ctx, client.ObjectKey{Namespace: Namespace, Name: desired.CeremonyName(Name)}, s); err != nil {
		return chain.Identity{}, err
	}
	mounted, err := base64.StdEncoding.DecodeString(string(s.Data[desired.CeremonyKey]))
	if err != nil {
		return chain.Identity{}, err
	}
	id := d.Identity(networkUID, own)
	nonce := make([]byte, chain.NonceBytes)
	a := chain.Attest(mounted, nonce, &id)
	if err := errors.Join(a.Check(secret, nonce), chainclient.CheckIdentity(&a.Identity, networkUID, ordinal)); err != nil {
		return chain.Identity{}, fmt.Errorf("%w: %w", chainclient.ErrRefused, err)
	}
	return a.Identity, nil
}

func (w *Cluster) Genesis(_ context.Context, host, _ string, want chain.Hash) (*chain.Genesis, error) {
	d, _, err := w.Host(host)
	if err != nil || d.StartedFrom == nil || d.Hash != want {
		return nil, errors.Join(err, ErrDown)
	}
	return d.StartedFrom, nil
}
