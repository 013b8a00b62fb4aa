package measure

import (
	"context"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/internal/metrics"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/staking"
)

// Published sets the gauges from a view that the event loop has just published.
func (r *Recorder) Published(v *replica.View) {
	r.published = v
	r.recordChain(v)
	r.recordMembership(v)
	if !r.stakes.complete {
		r.cfg.Metrics.SampleFrom(r.sample) // not earlier: it needs a published view
	}
	r.recordStake(v)
	r.recordRules(&v.Params, v.Protocol)
	r.recordPool()
}

func (r *Recorder) recordChain(v *replica.View) {
	m := &r.cfg.Metrics.Consensus
	m.ChainHeight.Set(float64(v.Height))
	m.StakeTotal.Set(float64(v.Set.Total()))
	m.StakeOnline.Set(float64(v.Online))
	m.Validators.Set(float64(v.Set.Len()))
	m.Offline.Set(float64(v.Set.Len() - len(v.OnlineBy)))
	m.FaultTolerant.Set(boolean(v.FaultTolerant()))
	m.BlockDue.Set(boolean(v.Due))
	m.BlockTime.Set(float64(v.Time) / 1000)

	m.RecoveryPending.Set(boolean(v.Recovery != nil))
	if record := v.Recoveries.Newest(); record != nil {
		m.RecoveryHeight.Set(float64(record.BlockHeight()))
	}
}

// recordMembership sets the gauges of this node's validator in the current set.
func (r *Recorder) recordMembership(v *replica.View) {
	var stake uint64
	if i, member := v.Set.Index(r.cfg.Self); member {
		stake = v.Set.At(i).Stake
	}

	m := &r.cfg.Metrics.Validator
	m.Active.Set(boolean(v.Validator))
	m.Signing.Set(boolean(v.Voting && !v.DiskFull))
	m.Stake.Set(float64(stake))
}

// recordRules sets the gauges of the protocol and of its parameters, and logs a change of the version.
func (r *Recorder) recordRules(p *chain.Params, version uint64) {
	if r.version != 0 && r.version != version {
		r.cfg.Log.Info("protocol upgraded", "version", strconv.FormatUint(version, 10))
	}
	r.version = version

	var upgradeHeight uint64
	if u := r.cfg.Upgrade(); u.Version > version {
		upgradeHeight = u.Height
	}

	m := &r.cfg.Metrics.Rules
	m.Known.Set(chain.HeaderVersion)
	m.Version.Set(float64(version))
	m.UpgradeHeight.Set(float64(upgradeHeight))
	m.MinStake.Set(float64(p.Staking.MinStake))
	m.Commission.Set(float64(staking.Commission(p)) / 1000)
}

func (r *Recorder) recordPool() {
	m, pool := &r.cfg.Metrics.Mempool, r.cfg.Pool().Stats()
	m.MaxTxs.Set(float64(pool.MaxTransactions))
	m.MaxBytes.Set(float64(pool.MaxBytes))
	m.Transactions.Set(float64(pool.Transactions))
	m.Bytes.Set(float64(pool.Bytes))
}

// sample reads the lag, the owners, the peers and the watched accounts, on the goroutine of a scrape.
func (r *Recorder) sample() (s metrics.Sample) {
	s.LagBlocks = r.cfg.Progress().Blocks()
	for _, o := range r.cfg.Owners() {
		s.Owners = append(s.Owners, metrics.OwnerStake{
			Name:   o.Name,
			Total:  uint64(o.Stake),
			Online: uint64(o.OnlineStake),
		})
	}
	for _, p := range r.cfg.Peers() {
		if p.Relayed {
			s.RelayedPeers++
		}
	}
	if p := r.cfg.Privacy(); p != nil {
		s.Admissions = &metrics.Admissions{
			Members:    p.Members,
			Guests:     p.Guests,
			Strangers:  p.Strangers,
			NotPrivate: p.NotPrivate,
		}
	}
	s.Accounts = r.watchedAccounts()
	return s
}

// watchedAccounts leaves out an account that cannot be read, as while the node shuts down.
func (r *Recorder) watchedAccounts() (accounts []metrics.WatchedAccount) {
	for _, address := range r.cfg.Watched() {
		account, err := r.cfg.Account(context.Background(), address, false)
		if err == nil {
			accounts = append(accounts, metrics.WatchedAccount{
				Address: address.String(), Balance: uint64(account.Balance), MinFee: uint64(*account.MinFee),
			})
		}
	}
	return accounts
}

func boolean(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
