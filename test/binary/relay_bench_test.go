//go:build linux

package binary

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"carbonledger/cli/local"
	"carbonledger/cli/localnet"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// BenchmarkRelay connects 3,700 readers, each from its own loopback address, to a web process. Each loads the book and
// then must get every event of 2,000 new orders and withdrawals. One in a hundred first replays 100,000 older events,
// which fills the relay's cache. It reports the peak memory of the web process.
func BenchmarkRelay(b *testing.B) {
	const readers, oldEvents, newEvents = 3700, 100_000, 2000
	m := startBusyMarket(b)
	position, peak := m.emit(oldEvents, 20), 0
	for b.Loop() {
		ctx, cancel := context.WithTimeout(b.Context(), 10*time.Minute)
		web := exec.CommandContext(ctx, process.Program(), "web", "--listen", "127.0.0.1:0", "--api", m.network.Validators[0].API)
		out, err := web.StdoutPipe()
		m.must(err)
		m.must(web.Start())
		site, err := bufio.NewReader(out).ReadString('\n')
		m.must(err)
		var connected sync.WaitGroup
		// With all joining at once, this process can miss the site's deadline for request headers.
		results, joining := make(chan error, readers), make(chan struct{}, 200)
		for i := range readers {
			after, last := position, position+newEvents
			if i%100 == 0 {
				after = 0
			}
			connected.Add(1)
			joining <- struct{}{}
			go func() {
				feed, err := joinFeed(ctx, strings.TrimSpace(site), i, after)
				<-joining
				if connected.Done(); err == nil {
					err = readEvents(bufio.NewScanner(feed), after+1, last)
				}
				results <- err
			}()
		}
		connected.Wait()
		position = m.emit(newEvents, 1)
		for range readers {
			m.must(<-results)
		}
		mib, _ := usage(b, web.Process.Pid)
		peak = max(peak, mib)
		b.Logf("%d readers without a gap, peak RSS %.0f MB", readers, float64(mib<<20)/1e6)
		cancel()
		_ = web.Wait() // cancel has killed it
	}
	b.ReportMetric(float64(peak<<20)/1e6, "peak-RSS-MB")
}

// joinFeed loads the book and opens the feed on one connection, which stays open until ctx ends.
func joinFeed(ctx context.Context, site string, reader int, after uint64) (io.Reader, error) {
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 1, byte(reader/250), byte(1+reader%250))}}
	transport := &http.Transport{DialContext: dialer.DialContext}
	get := func(path string) (io.Reader, error) {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, site+"v1/market/"+path, nil)
		if err != nil {
			return nil, err
		}
		response, err := transport.RoundTrip(request)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		if response.StatusCode != http.StatusOK {
			text, _ := io.ReadAll(response.Body)
			return nil, fmt.Errorf("%s: %s", path, text)
		}
		return response.Body, nil
	}
	book, err := get("book/CEA23")
	if err == nil {
		_, err = io.Copy(io.Discard, book)
	}
	if err != nil {
		return nil, err
	}
	return get(fmt.Sprint("feed?after=", after))
}

// busyMarket is a validator with an open day and funded buyers.
type busyMarket struct {
	*testing.B
	network *localnet.Network
	client  *api.Client
	buyers  []localnet.Party
	sent    int
}

const busyDay = tx.Day(2025_03_03)

func (m *busyMarket) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m *busyMarket) party(id string, role tx.Role) localnet.Party {
	p := localnet.Party{ID: id, Name: id, Role: role}
	for person := range 2 {
		key, err := tx.NewPrivateKey(tx.Ed25519, fmt.Appendf(nil, "%31s%d", id, person))
		m.must(err)
		p.Keys = append(p.Keys, key)
	}
	return p
}

func startBusyMarket(b *testing.B) *busyMarket {
	m := &busyMarket{B: b}
	var deposits []tx.Operation
	for i := range 100 { // enough that none exhausts its quota
		buyer := m.party(fmt.Sprint("buyer-", i), tx.KeyEmittingEntity)
		buyer.Region, buyer.USCC = "region", tx.PracticeUSCC(i+1)
		m.buyers, deposits = append(m.buyers, buyer), append(deposits, process.Deposit(buyer.ID, 100_000_000))
	}
	bank := m.party("bank", tx.SettlementBank)
	ports, err := local.FreePorts(1)
	m.must(err)
	founded, err := localnet.Found(localnet.Options{
		Dir: b.TempDir(), Sites: localnet.Sites(1), P2PPorts: ports, ChainID: "script-test", ScriptClock: true, Start: busyDay.At(10 * 60),
		Instruments: []tx.Instrument{{Code: "CEA23", Vintage: 2023, ReferencePrice: 7000}},
		Parameters: []tx.SetParameter{
			{Name: "engine.day", Value: "ledger", From: busyDay}, {Name: "engine.listed", Value: "ledger", From: busyDay},
		},
		Parties: append([]localnet.Party{
			bank, m.party("ministry", tx.Ministry), m.party("registry", tx.Registry), m.party("timekeeper", tx.Timekeeper),
			m.party("region", tx.RegionDepartment),
		}, m.buyers...),
	})
	m.must(err)
	m.network, err = localnet.New(founded)
	m.must(err)
	m.network.Program = process.Program()
	b.Cleanup(m.network.Stop)
	m.must(m.network.StartAll(b.Context()))
	m.client, err = api.NewClient(api.ClientConfig{Addresses: m.network.Addresses()})
	m.must(err)
	b.Cleanup(func() { m.must(m.client.Close()) })
	m.submit(m.sign(bank, deposits))
	return m
}

func (m *busyMarket) sign(p localnet.Party, operations []tx.Operation) []byte {
	m.sent++
	body := &tx.Body{ChainId: "script-test", Party: p.ID, Reference: fmt.Sprint("t-", m.sent), Operations: operations}
	raw, err := tx.NewTransaction(m.network.Document.Hash(), body, p.Keys...)
	m.must(err)
	return raw
}

func (m *busyMarket) submit(transactions ...[]byte) {
	receipts, err := m.client.Submit(m.Context(), transactions)
	m.must(err)
	for i := range receipts {
		if r := receipts[i].Rejection(); r != nil {
			m.Fatal(r)
		}
	}
}

// emit causes events and returns the feed's position. Each transaction causes 50, and leaves two orders in the book.
func (m *busyMarket) emit(events, transactionsAtOnce int) uint64 {
	var transactions [][]byte
	for range events / 50 {
		var operations []tx.Operation
		for i := range 26 {
			place := &tx.PlaceOrder{
				Reference: fmt.Sprint(m.sent, "-", i), Day: busyDay, Instrument: "CEA23", Side: tx.Buy, Price: tx.Fen(6950 + i), Tonnes: 10,
			}
			operations = append(operations, tx.Operation{Operation: &tx.Operation_PlaceOrder{PlaceOrder: place}})
			if withdraw := (&tx.WithdrawOrder{Reference: place.Reference}); i >= 2 {
				operations = append(operations, tx.Operation{Operation: &tx.Operation_WithdrawOrder{WithdrawOrder: withdraw}})
			}
		}
		transactions = append(transactions, m.sign(m.buyers[m.sent%len(m.buyers)], operations))
	}
	for some := range slices.Chunk(transactions, transactionsAtOnce) {
		m.submit(some...)
	}
	out, err := marketdata.NewTradingClient(m.client.Conn()).ListBooks(m.Context(), &marketdata.ListBooksRequest{})
	m.must(err)
	return out.Feed
}
