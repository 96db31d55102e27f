package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
)

const (
	// maxSteal is the share of CPU time that the host of a virtual machine may withhold during a measurement.
	maxSteal = 0.05
	// attempts bounds the repetitions on a host that stays busy.
	attempts = 3
)

// undisturbed repeats a measurement from which the host withheld CPU time. It never looks at the figures, so it favours no
// system. After the last attempt it warns, and returns that attempt's figures.
func undisturbed(ctx context.Context, name string, m measure, s settings) (figures, error) {
	for attempt := 1; ; attempt++ {
		stolenBefore, allBefore := cpuTicks()
		f, err := inDirectory(ctx, name, m, s)
		stolen, all := cpuTicks()
		share := (stolen - stolenBefore) / max(1, all-allBefore)
		if err != nil || share <= maxSteal {
			return f, err
		}
		fmt.Fprintf(os.Stderr, "peers: the host withheld %.0f%% of the CPU time in attempt %d of %d\n", 100*share, attempt, attempts)
		if attempt == attempts {
			return f, nil
		}
	}
}

// cpuTicks returns the machine's steal time and total CPU time so far. Both are 0 on systems other than Linux.
func cpuTicks() (stolen, all float64) {
	stat, _ := os.ReadFile("/proc/stat")
	line, _, _ := strings.Cut(string(stat), "\n")
	fields := strings.Fields(line) // cpu, user, nice, system, idle, iowait, irq, softirq, steal
	if len(fields) < 9 {
		return 0, 0
	}
	for _, field := range fields[1:9] {
		stolen, _ = strconv.ParseFloat(field, 64)
		all += stolen
	}
	return stolen, all
}
