//go:build unix

package binary

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"carbonledger/test/process"
)

// readEvents reads server-sent events, and fails unless they are exactly those from first to last.
func readEvents(lines *bufio.Scanner, first, last uint64) error {
	for first <= last {
		if !lines.Scan() {
			return fmt.Errorf("the stream ended before event %d: %v", first, lines.Err())
		}
		if id, ok := strings.CutPrefix(lines.Text(), "id: "); ok {
			if id != strconv.FormatUint(first, 10) || !lines.Scan() || !strings.HasPrefix(lines.Text(), `data: {"number":"`+id+`"`) {
				return fmt.Errorf("got event %s (%s), want %d", id, lines.Text(), first)
			}
			first++
		}
	}
	return nil
}

// The public site answers as a validator does, and its readers keep their stream when that validator dies.
func TestRelay(t *testing.T) {
	t.Parallel()
	n, random, site := startMarket(t), rand.New(rand.NewPCG(1, 2)), process.FreeAddress(t)
	leader := n.Leader()
	followers := n.Others(leader)
	web := n.CLI.Spawn("web", "web", "--listen", site, "--api", process.Addresses(append(followers, leader)...))
	height := placeRandomOrders(n, random, "a")
	n.AwaitSame()
	process.Until(t, "the site", func() error { return process.Get("http://" + site + "/v1/market/books") })
	open := func(host, path string) *http.Response {
		response, err := (&http.Client{Timeout: 3 * process.Patience}).Get("http://" + host + "/v1/market/" + path)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = response.Body.Close() })
		return response
	}
	errorKind, pageHeight := regexp.MustCompile(`"(code|reason)":"\w+"`), regexp.MustCompile(`"height":"\d+"`)
	answer := func(host, path string) string {
		response := open(host, path)
		body, err := io.ReadAll(response.Body)
		if err != nil {
			t.Fatal(err)
		}
		if response.StatusCode != http.StatusOK {
			body = fmt.Appendf(nil, "%s", errorKind.FindAll(body, -1))
		}
		return fmt.Sprintf("%s %s %s", response.Status, response.Header.Get("Content-Type"), pageHeight.ReplaceAll(body, nil))
	}
	for _, path := range strings.Fields("feed?once feed?after=3&once feed?after=999 feed?after=x books books?market=x book/CEA23 book/X") {
		if got, want := answer(site, path), answer(leader.HTTP, path); got != want {
			t.Errorf("%s: the site answers\n%s\nand a validator\n%s", path, got, want)
		}
	}
	position := boardOf(n, leader, height).Feed
	lines := bufio.NewScanner(open(site, fmt.Sprint("feed?after=", position)).Body)
	n.Kill(followers[0])
	if err := readEvents(lines, position+1, boardOf(n, leader, placeRandomOrders(n, random, "b")).Feed); err != nil {
		t.Fatal(err)
	}
	web.Stop() // with the stream still open
}
