package metrics

import (
	"cmp"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
)

// Sample has the values that are read at each scrape, so that the series of an owner end when its last validator
// leaves the set.
type Sample struct {
	Owners       []OwnerStake // at most one for each validator of the set
	RelayedPeers int
	LagBlocks    uint64      // the event loop cannot report it, because it may be the cause
	Admissions   *Admissions // nil if the node is not private
	Accounts     []WatchedAccount
}

// WatchedAccount is an account that the node's owner has named. Amounts are in base units of POS.
type WatchedAccount struct {
	Address         string
	Balance, MinFee uint64
}

// Admissions counts the connected peers of a private node.
type Admissions struct {
	Members, Guests, Strangers int
	NotPrivate                 int // the members and guests that serve any peer
}

// OwnerStake is the stake of the validators that claim an owner, in base units. Name is empty for those that claim none.
type OwnerStake struct {
	Name          string
	Total, Online uint64
}

var (
	ownerStake = prometheus.NewDesc("posnet_owner_stake",
		"Stake of the current set by the owner that its nodes claim, in base units; no_owner is the rest. "+
			"Absent if none claims one.",
		[]string{"owner"}, nil)
	ownerOnline = prometheus.NewDesc("posnet_owner_online_stake",
		"The part of posnet_owner_stake that this node hears and that is not behind, in base units.", []string{"owner"}, nil)
	relayedPeers = prometheus.NewDesc("posnet_peers_relayed",
		"Connected peers whose connection runs through another peer.", nil, nil)
	lagBlocks = prometheus.NewDesc("posnet_catchup_lag_blocks",
		"Blocks that a node lacks while it is behind, and at least 1 then; 0 while it keeps pace with the chain.", nil, nil)
	admittedPeers = prometheus.NewDesc("posnet_peers_by_admission",
		"Connected peers, by admission (member, guest, stranger). Absent if the node is not private.",
		[]string{"admission"}, nil)
	openPeers = prometheus.NewDesc("posnet_peers_not_private",
		"Connected members and guests that serve the chain to any peer. Absent if the node is not private.", nil, nil)
	accountBalance = prometheus.NewDesc("posnet_account_balance",
		"POS of each watched account, in base units.", []string{"address"}, nil)
	accountFees = prometheus.NewDesc("posnet_account_fees_left",
		"How many times each watched account can still pay minFee; a payment of an asset takes 2 or more. "+
			"Absent if minFee is 0.",
		[]string{"address"}, nil)
)

// sampler is a [prometheus.Collector] of samples.
type sampler struct{ read atomic.Pointer[func() Sample] }

// SampleFrom sets the function that each scrape calls, on its own goroutine. Until then the sample is empty.
func (m *Metrics) SampleFrom(read func() Sample) { m.sampler.read.Store(&read) }

func (s *sampler) Describe(out chan<- *prometheus.Desc) {
	out <- ownerStake
	out <- ownerOnline
	out <- relayedPeers
	out <- lagBlocks
	out <- admittedPeers
	out <- openPeers
	out <- accountBalance
	out <- accountFees
}

func (s *sampler) Collect(out chan<- prometheus.Metric) {
	var now Sample
	if read := s.read.Load(); read != nil {
		now = (*read)()
	}
	out <- prometheus.MustNewConstMetric(relayedPeers, prometheus.GaugeValue, float64(now.RelayedPeers))
	out <- prometheus.MustNewConstMetric(lagBlocks, prometheus.GaugeValue, float64(now.LagBlocks))
	for _, o := range now.Owners {
		name := cmp.Or(o.Name, "no_owner") // a claimed name has no underscore
		out <- prometheus.MustNewConstMetric(ownerStake, prometheus.GaugeValue, float64(o.Total), name)
		out <- prometheus.MustNewConstMetric(ownerOnline, prometheus.GaugeValue, float64(o.Online), name)
	}

	for _, a := range now.Accounts {
		out <- prometheus.MustNewConstMetric(accountBalance, prometheus.GaugeValue, float64(a.Balance), a.Address)
		if a.MinFee > 0 {
			out <- prometheus.MustNewConstMetric(accountFees, prometheus.GaugeValue, float64(a.Balance/a.MinFee), a.Address)
		}
	}

	if a := now.Admissions; a != nil {
		out <- prometheus.MustNewConstMetric(admittedPeers, prometheus.GaugeValue, float64(a.Members), "member")
		out <- prometheus.MustNewConstMetric(admittedPeers, prometheus.GaugeValue, float64(a.Guests), "guest")
		out <- prometheus.MustNewConstMetric(admittedPeers, prometheus.GaugeValue, float64(a.Strangers), "stranger")
		out <- prometheus.MustNewConstMetric(openPeers, prometheus.GaugeValue, float64(a.NotPrivate))
	}
}
