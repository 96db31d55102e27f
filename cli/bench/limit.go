package bench

import (
	"runtime"
	"sync"
	"time"

	"carbonledger/tx"
)

// verifyLimit is the signature limit: how many signatures all cores together verify per second, in the library's own
// batches, divided by the validators that each verify all of them. Other work can only slow a sample down, and a low
// limit would flatter every ratio, so it is the best of several short samples.
func verifyLimit(nodes int) (float64, error) {
	const batch, samples, sampleTime = 512, 10, 100 * time.Millisecond
	verifiers := make([]func() bool, runtime.NumCPU())
	for i := range verifiers {
		var err error
		if verifiers[i], err = tx.PlainBatch(batch); err != nil {
			return 0, err
		}
	}
	best := 0.0
	for range samples {
		rates := make([]float64, len(verifiers))
		var wg sync.WaitGroup
		began := time.Now()
		for i, verify := range verifiers {
			wg.Go(func() {
				n := 0
				for ; n == 0 || time.Since(began) < sampleTime; n += batch {
					if !verify() {
						panic("bench: a valid signature does not verify")
					}
				}
				rates[i] = float64(n) / time.Since(began).Seconds()
			})
		}
		wg.Wait()
		sum := 0.0
		for _, rate := range rates {
			sum += rate
		}
		best = max(best, sum)
	}
	return best / float64(nodes), nil
}
