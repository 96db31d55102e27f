// Package timerslack lets Linux group a validator's timer wake-ups.
//
// Whenever a Go process stops being idle, the runtime's monitor thread polls it every 20 µs. A validator does so several
// times for each block, and on a virtual machine those timers take a tenth of the CPU time of a small block.
package timerslack
