// Package raftlog implements Raft's log store and stable store in a Pebble database of their own. Each call of
// StoreLogs costs one fsync.
//
// The log is contiguous: StoreLogs refuses a gap, and Open refuses a log that
// has one, because a hole would make Raft silently skip blocks.
package raftlog
