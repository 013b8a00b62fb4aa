package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// syncedFiles are the known files that a node syncs.
var syncedFiles = []string{"wal", "signer", "store"}

// Storage is about the disk and the work of a block.
type Storage struct {
	Fsyncs   *prometheus.HistogramVec
	Commit   prometheus.Histogram
	Execute  prometheus.Histogram
	DiskUsed prometheus.Gauge
	DiskFree prometheus.Gauge
	DiskSize prometheus.Gauge

	DiskLimit    prometheus.Gauge
	DiskFullIn   prometheus.Gauge
	StateBytes   prometheus.Gauge
	StateRecords prometheus.Gauge
}

func newStorage(factory promauto.Factory) Storage {
	m := Storage{
		Fsyncs: factory.NewHistogramVec(withNativeBuckets(prometheus.HistogramOpts{
			Name:    "posnet_fsync_seconds",
			Help:    "Seconds that a sync to disk took, by what was synced (wal, signer, store).",
			Buckets: diskBuckets,
		}), []string{"file"}),
		Commit: factory.NewHistogram(withNativeBuckets(prometheus.HistogramOpts{
			Name:    "posnet_block_commit_seconds",
			Help:    "Seconds to make a decided block, its state and its certificate durable.",
			Buckets: diskBuckets,
		})),
		Execute: factory.NewHistogram(withNativeBuckets(prometheus.HistogramOpts{
			Name:    "posnet_block_execute_seconds",
			Help:    "Seconds to apply the transactions of a block to the state and compute its root.",
			Buckets: diskBuckets,
		})),
		DiskUsed: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_disk_used_bytes",
			Help: "Bytes that the files of the data directory take.",
		}),
		DiskFree: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_disk_free_bytes",
			Help: "Bytes left for this process on the file system of the data directory.",
		}),
		DiskSize: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_disk_size_bytes",
			Help: "Bytes that the file system of the data directory holds, free or not.",
		}),
		DiskLimit: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_disk_limit_bytes",
			Help: "Bytes that the data directory may take: what its file system allows, or --disk-size if that is less.",
		}),
		DiskFullIn: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_disk_full_in_seconds",
			Help: "Seconds until the disk is full at the pace of the last six hours, up to ten years. While pruning frees " +
				"space, only the state counts. -1 in the first half hour.",
		}),
		StateBytes: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_state_bytes",
			Help: "Bytes that the state and its tree take in the tables of the database. Pruning blocks does not free them.",
		}),
		StateRecords: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_state_records",
			Help: "Records in the state, such as accounts, holdings, used tickets and paid invoices; 0 until they are counted.",
		}),
	}

	m.DiskFullIn.Set(-1)
	startAtZero(m.Fsyncs.WithLabelValues, syncedFiles...)
	return m
}

// Fsync observes one sync to disk; file is "wal", "signer" or "store".
func (m Storage) Fsync(file string, took time.Duration) {
	m.Fsyncs.WithLabelValues(known(file, syncedFiles)).Observe(took.Seconds())
}
