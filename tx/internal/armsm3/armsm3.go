// Package armsm3 keeps github.com/emmansun/gmsm v0.15.5 from using the SM3 instructions of Arm processors. That
// release encodes them with reversed bytes, so its first hash ends the process with SIGILL on a processor that has
// them. Its other arm64 assembly is correct and stays in use.
//
// Import this package for its side effect. It can go once the module requires gmsm v0.17.4 or later.
package armsm3

import "golang.org/x/sys/cpu"

// gmsm/sm3 copies the flag when it is initialised. Since Go 1.21, packages whose imports are ready are initialised in
// the order of their import paths, and "carbonledger/" sorts before "github.com/". So this package must import
// nothing that gmsm/sm3 does not.
func init() { cpu.ARM64.HasSM3 = false }
