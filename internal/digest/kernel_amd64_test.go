//go:build !purego

package digest

import (
	"github.com/klauspost/cpuid/v2"
	"golang.org/x/sys/cpu"
)

func init() {
	if cpu.X86.HasAVX2 {
		kernels["AVX2"] = sumAVX2
	}
	if cpu.X86.HasAVX2 && cpuid.CPU.Has(cpuid.SHA) {
		kernels["SHA extensions"] = sumSHA
	}
	if cpu.X86.HasAVX512F && cpu.X86.HasAVX512VL {
		kernels["AVX-512"] = sumAVX512
	}
}
