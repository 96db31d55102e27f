package node

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"carbonledger/consensus"
	"carbonledger/tx"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
)

// metrics holds the node's Prometheus registry and the metrics that events update. Names begin with carbonledger_.
// Durations are in seconds, and sizes in bytes.
type metrics struct {
	registry     *prometheus.Registry
	blocks       prometheus.Counter
	transactions prometheus.Counter
	rejections   *prometheus.CounterVec
	apply, fsync prometheus.Histogram
	work         prometheus.Histogram
	stalls       *prometheus.CounterVec
	// breaks is the number of totals that did not balance in the last conservation check of all accounts, and
	// conservationHeight is the height of that check.
	breaks, conservationHeight prometheus.Gauge
}

func newMetrics() *metrics {
	m := &metrics{
		registry: prometheus.NewRegistry(),
		blocks: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "carbonledger_blocks_total",
			Help: "Blocks executed since the start of this process.",
		}),
		transactions: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "carbonledger_transactions_total",
			Help: "Transactions executed since the start of this process.",
		}),
		rejections: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "carbonledger_rejections_total",
			Help: "Transactions that the ledger refused, by reason.",
		}, []string{"reason"}),
		apply: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "carbonledger_apply_seconds",
			Help:    "Time to execute one batch of blocks.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 14),
		}),
		fsync: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "carbonledger_log_fsync_seconds",
			Help:    "Time to write and sync the Raft log once.",
			Buckets: prometheus.ExponentialBuckets(0.0001, 2, 16),
		}),
		stalls: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "carbonledger_stalls_total",
			Help: "Times that the heartbeat loop stalled for more than half the lease.",
		}, []string{"of"}),
		breaks: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "carbonledger_conservation_breaks",
			Help: "Sums that did not balance when every account was last added up, once an hour.",
		}),
		conservationHeight: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "carbonledger_conservation_height",
			Help: "Height at which every account was last added up; 0 before the first time.",
		}),
	}
	m.work = prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "carbonledger_block_work_units", Help: "Units of work of an executed block, including time-driven work.",
		Buckets: prometheus.ExponentialBuckets(312.5, 4, 8),
	})
	for _, what := range consensus.Stalls() {
		m.stalls.WithLabelValues(what) // export a 0, so that the first stall shows as an increase
	}
	m.registry.MustRegister(m.blocks, m.transactions, m.rejections, m.apply, m.fsync, m.work, m.stalls, m.breaks, m.conservationHeight,
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

func (m *metrics) observer() consensus.Observer {
	return consensus.Observer{
		Applied: func(blocks, transactions int, rejected []tx.Reason, took time.Duration) {
			m.blocks.Add(float64(blocks))
			m.transactions.Add(float64(transactions))
			for _, r := range rejected {
				m.rejections.WithLabelValues(r.String()).Inc()
			}
			m.apply.Observe(took.Seconds())
		},
		Worked:  func(units int64) { m.work.Observe(float64(units)) },
		Stalled: func(what string, _ time.Duration) { m.stalls.WithLabelValues(what).Inc() },
	}
}

// statusCollector is a Prometheus collector that reads the node's status on each scrape.
type statusCollector struct{ n *Node }

var (
	descLeader  = prometheus.NewDesc("carbonledger_leader", "1 on the leader.", nil, nil)
	descServing = prometheus.NewDesc("carbonledger_serving", "1 while this node is ready.", nil, nil)
	descTerm    = prometheus.NewDesc("carbonledger_term", "Raft term.", nil, nil)
	descHeight  = prometheus.NewDesc("carbonledger_height", "Newest block executed.", nil, nil)
	descIndex   = prometheus.NewDesc("carbonledger_log_index", "Raft log indices.", []string{"which"}, nil)
	descLag     = prometheus.NewDesc("carbonledger_peer_lag_blocks", "Blocks by which a validator trails the newest height known.", []string{"peer"}, nil)
	descReach   = prometheus.NewDesc("carbonledger_peer_reachable", "1 while a validator is reachable.", []string{"peer"}, nil)
	descAgrees  = prometheus.NewDesc("carbonledger_peer_agrees", "0 once a validator has reported a running hash that differs from this node's.", []string{"peer"}, nil)
	descSites   = prometheus.NewDesc("carbonledger_critical_sites",
		"Sites whose loss would stop proven receipts now, including the site of any single validator whose loss would.", nil, nil)
	descPool    = prometheus.NewDesc("carbonledger_pool_transactions", "Transactions that wait for a block.", nil, nil)
	descLog     = prometheus.NewDesc("carbonledger_raft_log_bytes", "Size of the entries in the Raft log.", nil, nil)
	descLogDisk = prometheus.NewDesc("carbonledger_raft_log_disk_bytes", "Disk space used by the Raft log.", nil, nil)
	descState   = prometheus.NewDesc("carbonledger_state_disk_bytes", "Disk space used by the ledger, excluding snapshots.", nil, nil)
	descSnap    = prometheus.NewDesc("carbonledger_snapshot_bytes", "Size of the newest snapshot.", nil, nil)
	descSnapAt  = prometheus.NewDesc("carbonledger_snapshot_timestamp_seconds", "When the newest snapshot was written, in seconds since 1970; absent before the first.", nil, nil)
	descDisk    = prometheus.NewDesc("carbonledger_disk_free_bytes", "Free space on the volume of the data directory.", nil, nil)
	descBuild   = prometheus.NewDesc("carbonledger_build_info", "Always 1; the labels name this validator and its program's version.", []string{"validator", "version"}, nil)
	descMember  = prometheus.NewDesc("carbonledger_member_up", "For every validator, this one included: 1 while it takes part, as this node sees it.",
		[]string{"member", "member_site", "voter"}, nil)
	// descSize and the other checkpoint and log metrics below describe the transparency log. They are absent if the
	// network publishes none.
	descSize      = prometheus.NewDesc("carbonledger_checkpoint_size", "Entries of the log that the newest published checkpoint covers.", nil, nil)
	descPublished = prometheus.NewDesc("carbonledger_checkpoint_timestamp_seconds", "When this node took the newest checkpoint, in seconds since 1970; absent before the first.", nil, nil)
	descTrouble   = prometheus.NewDesc("carbonledger_log_trouble", "1 while this node does not cosign, or nothing is published: status says why.", nil, nil)
	descFrom      = prometheus.NewDesc("carbonledger_log_entries_from", "Index of the oldest log entry on this node; 0 if it has all. Older entries are in the archive.", nil, nil)
	descArchive   = prometheus.NewDesc("carbonledger_archive_trouble", "1 while no entries are dropped because the archive cannot be read or differs: status says why.", nil, nil)
	descDiffering = prometheus.NewDesc("carbonledger_state_differing", "Validators whose state root differed from this node's when the scrub last compared them.", nil, nil)
	descDrill     = prometheus.NewDesc("carbonledger_drill_timestamp_seconds", "When a recovery drill of this kind last ended, in seconds since 1970; absent before the first.", []string{"kind"}, nil)
	descOverdue   = prometheus.NewDesc("carbonledger_drill_overdue", "1 if the last recovery drill of this kind is older than the parameter drill.days.", []string{"kind"}, nil)
	descRepaired  = prometheus.NewDesc("carbonledger_log_repaired_total", "Log records that were corrupt on this node's disk and were repaired: check the disk.", nil, nil)
)

func (c statusCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		descLeader, descServing, descTerm, descHeight, descIndex, descLag, descReach, descAgrees, descSites, descPool,
		descLog, descLogDisk, descState, descSnap, descSnapAt, descDisk, descBuild, descMember,
		descSize, descPublished, descTrouble, descFrom, descArchive, descRepaired, descDiffering, descDrill, descOverdue,
		descWarnings, descDoubleSigner, descClockOffset, descLedgerLag,
	} {
		to <- d
	}
}

func (c statusCollector) Collect(to chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	s := c.n.consensus.Health(context.Background(), consensus.Survey)
	collectWarnings(to, &s)
	height := c.n.consensus.Ledger().Head().Height
	newest := height
	for _, p := range s.Peers {
		newest = max(newest, p.Height)
	}
	gauge(descLeader, one(s.Leader == s.Name))
	gauge(descServing, one(s.Serving))
	gauge(descTerm, float64(s.Term))
	gauge(descHeight, float64(height))
	gauge(descIndex, float64(s.LastLogIndex), "last")
	gauge(descIndex, float64(s.CommitIndex), "commit")
	gauge(descIndex, float64(s.AppliedIndex), "applied")
	gauge(descBuild, 1, s.Name, c.n.config.Version)
	if s.Site != "" { // it is on the ledger's list
		gauge(descMember, one(s.Serving), s.Name, s.Site, strconv.FormatBool(s.Voter))
	}
	for _, p := range s.Peers {
		gauge(descMember, one(p.Reachable), p.Name, p.Site, strconv.FormatBool(p.Voter))
		gauge(descLag, float64(newest-p.Height), p.Name)
		gauge(descReach, one(p.Reachable), p.Name)
		gauge(descAgrees, one(p.Agrees), p.Name)
	}
	gauge(descSites, float64(len(s.CriticalSites)))
	gauge(descPool, float64(s.Pool))
	gauge(descLog, float64(s.LogBytes))
	if s.Stalled == "" { // measuring may wait for the disk
		gauge(descLogDisk, float64(c.n.raftLog.DiskBytes()))
	}
	if size, err := treeBytes(c.n.dir.State()); err == nil {
		gauge(descState, float64(size))
	}
	if size, at, err := c.n.snapshots.Newest(); err == nil && size > 0 {
		gauge(descSnap, float64(size))
		gauge(descSnapAt, float64(at.UnixMilli())/1000)
	}
	if free, err := freeDisk(c.n.dir.Path()); err == nil {
		gauge(descDisk, float64(free))
	}
	for _, d := range c.n.drills() {
		kind := strings.ToLower(strings.TrimPrefix(d.Kind.String(), "DRILL_KIND_"))
		gauge(descOverdue, one(d.Overdue), kind)
		if d.Last != nil {
			gauge(descDrill, float64(d.Last.Drill.Ended)/1000, kind)
		}
	}
	if c.n.publisher == nil {
		return
	}
	log := c.n.publisher.Status()
	gauge(descSize, float64(log.Size))
	if !log.At.IsZero() {
		gauge(descPublished, float64(log.At.UnixMilli())/1000)
	}
	gauge(descTrouble, one(log.Problem != ""))
	gauge(descFrom, float64(log.EntriesFrom))
	gauge(descArchive, one(log.ArchiveProblem != ""))
	to <- prometheus.MustNewConstMetric(descDiffering, prometheus.GaugeValue, float64(len(log.Compared.Differing)))
	to <- prometheus.MustNewConstMetric(descRepaired, prometheus.CounterValue, float64(log.Repaired))
}

// treeBytes returns the total size of the files under dir. It ignores files that are removed during the walk.
func treeBytes(dir string) (total int64, err error) {
	err = filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			var info fs.FileInfo
			if info, err = d.Info(); err == nil {
				total += info.Size()
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	return total, err
}

func one(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
