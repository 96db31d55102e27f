// Package orderindex names the ranges whose records refer to orders. The market writes them, and the engine caches them.
package orderindex

// The ranges, by what their keys begin with.
const (
	ByDay     byte = 0x1b
	BySession byte = 0x1f
	ByParty   byte = 0x92
)
