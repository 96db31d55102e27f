//go:build unix

package documents

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"runtime"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

var uploadMB = flag.Int64("upload-mb", 12, "megabytes in each of the 20 parallel uploads")

// parallelUploads sends more bytes at once than the service may have in memory.
func (s *site) parallelUploads() {
	const uploads, limitMB = 20, 200
	size, token := *uploadMB*1e6, s.token("exchange")
	content := func(i byte) io.Reader { return io.LimitReader(rand.NewChaCha8([32]byte{i}), size) }
	var requests []*http.Request
	for i := range byte(uploads) {
		sum := sha256.New()
		_, hashErr := io.Copy(sum, content(i))
		r, err := http.NewRequestWithContext(s.T.Context(), http.MethodPut, fmt.Sprintf("%s/v1/uploads/exchange/%x",
			s.url(), sum.Sum(nil)), content(i))
		s.must(hashErr, err)
		r.Header.Set("Authorization", token)
		r.ContentLength, requests = size, append(requests, r)
	}
	var all errgroup.Group
	began := time.Now()
	for _, r := range requests {
		all.Go(func() error {
			response, err := http.DefaultClient.Do(r)
			if err != nil {
				return err
			}
			defer response.Body.Close()
			if answer, _ := io.ReadAll(response.Body); !strings.Contains(string(answer), `"copies":2`) {
				return fmt.Errorf("%s: %s", response.Status, answer)
			}
			return nil
		})
	}
	if s.must(all.Wait()); runtime.GOOS != "linux" {
		return
	}
	s.T.Logf("%d uploads of %d MB to two stores: %.1f s, peak resident memory %d MB",
		uploads, *uploadMB, time.Since(began).Seconds(), s.peakMemory()/1e6)
	if s.peakMemory() >= limitMB*1e6 {
		s.T.Errorf("the service used more than %d MB", limitMB)
	}
}

// peakMemory is the most resident memory that the service has had, on Linux.
func (s *site) peakMemory() int {
	var peakKiB int
	_, status, _ := strings.Cut(s.read(fmt.Sprintf("/proc/%d/status", s.service.PID())), "VmHWM:")
	_, err := fmt.Sscan(status, &peakKiB)
	s.must(err)
	return peakKiB << 10
}
