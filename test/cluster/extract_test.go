package cluster

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ed25519"
	"encoding/json"
	"io"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/node/publish"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// extractDevice is a cosigning key that takes time for extracts, and counts its signatures of them.
type extractDevice struct {
	ed25519.PrivateKey
	delay  time.Duration
	signed atomic.Int64
}

func (d *extractDevice) Sign(r io.Reader, message []byte, o crypto.SignerOpts) ([]byte, error) {
	if bytes.HasPrefix(message, []byte("carbonledger/extract")) {
		d.signed.Add(1)
		time.Sleep(d.delay)
	}
	return d.PrivateKey.Sign(r, message, o)
}

// extractCluster has three voters with such keys, and a page of extracts to sign.
type extractCluster struct {
	*logs
	devices  map[string]*extractDevice
	extracts []*tx.Extract
}

func withExtracts(t *testing.T, delay time.Duration, test func(*testing.T, *extractCluster)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := &extractCluster{logs: publishing(t, 3), devices: map[string]*extractDevice{}}
		c.cosigners = map[string]crypto.Signer{}
		for _, name := range c.Names {
			c.devices[name] = &extractDevice{PrivateKey: ed25519.NewKeyFromSeed(c.Key("cosign/" + name).Secret()), delay: delay}
			c.cosigners[name] = c.devices[name]
			c.silence(name)
			c.publish(name)
		}
		c.must(c.Lead("n1"))
		var raws [][]byte
		for i := range 150 {
			raws = append(raws, c.Sign("bank", "shared-"+strconv.Itoa(i), deposit(1)))
		}
		receipts, err := c.Submit("n1", raws...)
		c.must(err)
		end := receipts[len(receipts)-1].Index + 1
		c.published(end, c.Names...)
		v, err := c.Nodes["n1"].Ledger().LogView()
		c.must(err)
		c.must(v.Entries(receipts[0].Index, end, func(index uint64, entry []byte) error {
			r, err := tx.DecodeRecord(entry)
			c.must(err)
			leaf := proof.LeafHash(entry)
			c.extracts = append(c.extracts, &tx.Extract{
				Party: "e0", Index: index, Leaf: leaf[:], Height: r.Height, ChainId: c.Founding.ChainID, Receipt: r.Receipt,
				Operations: []tx.ExtractedOperation{{Number: "1", Operation: deposit(1)}}, FiguresWithheld: true,
			})
			return nil
		}))
		c.must(v.Close())
		test(t, c)
		time.Sleep(delay) // a signature that was abandoned
	})
}

// read fetches and verifies all extracts at n1, with a client's first timeout for each page. It counts the pages.
func (c *extractCluster) read(together bool, wantSigners int) (pages int) {
	c.t.Helper()
	policy, err := proof.ParsePolicy(publish.PolicyText(c.Founding.LogOrigin, c.Founding.LogKey, c.Founding.Validators))
	c.must(err)
	for rest := c.extracts; len(rest) > 0; pages++ {
		ctx, cancel := context.WithTimeout(c.t.Context(), 3*time.Second)
		page, err := c.running["n1"].SignExtractPage(ctx, rest, together)
		cancel()
		if err != nil || len(page) == 0 {
			c.t.Fatalf("page %d has %d extracts: %v", pages+1, len(page), err)
		}
		for i, signed := range page {
			raw, err := signed.Marshal()
			c.must(err)
			e, signers, err := policy.OpenExtract(raw)
			if err != nil || !e.Equal(rest[i]) || len(signers) != wantSigners || !together && signed.PageProof != nil {
				c.t.Fatalf("entry %d: signed by %v, page proof %x: %v", rest[i].Index, signers, signed.PageProof, err)
			}
		}
		rest = rest[len(page):]
	}
	return pages
}

func (c *extractCluster) wantSignatures(want int) {
	c.t.Helper()
	for name, d := range c.devices {
		if got := int(d.signed.Load()); got != want {
			c.t.Errorf("%s made %d signatures, want %d", name, got, want)
		}
	}
}

// downgrade makes a validator answer as release 4f746d7 does: it hangs up on anything but a list of requests.
func (c *extractCluster) downgrade(name string) {
	c.silence(name)
	l, err := c.Wire.At(name).Listen("extract")
	c.must(err)
	c.t.Cleanup(func() { l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			var requests []struct{ Index uint64 }
			err := json.NewDecoder(conn).Decode(&requests)
			go func() { _, _ = io.Copy(io.Discard, conn) }() // a pipe has no buffer for the final newline
			if err == nil {
				var signatures [][]byte
				for _, r := range requests {
					raw, _ := c.extracts[r.Index-c.extracts[0].Index].Marshal()
					signature, _ := c.devices[name].Sign(nil, proof.ExtractMessage(c.Founding.LogOrigin, raw), crypto.Hash(0))
					signatures = append(signatures, signature)
				}
				_ = json.NewEncoder(conn).Encode(map[string]any{"signatures": signatures})
			}
			synctest.Wait()
			conn.Close()
		}
	}()
}

const deviceDelay = 30 * time.Millisecond

func TestExtractPageNeedsOneSignature(t *testing.T) {
	withExtracts(t, deviceDelay, func(_ *testing.T, c *extractCluster) {
		c.read(true, 3)
		c.wantSignatures(1)
	})
}

func TestExtractsSignedSeparatelyFitTheDeadline(t *testing.T) {
	withExtracts(t, deviceDelay, func(_ *testing.T, c *extractCluster) {
		c.read(false, 3)
		c.wantSignatures(len(c.extracts))
	})
}

func TestExtractPageWithAnEarlierRelease(t *testing.T) {
	withExtracts(t, deviceDelay, func(_ *testing.T, c *extractCluster) {
		c.downgrade("n2")
		c.read(true, 3)
		c.Wire.Cut("n1", "n3")
		c.read(true, 2)
	})
}

func TestExtractPageStaysFullWhileAVoterIsUnreachable(t *testing.T) {
	withExtracts(t, 0, func(t *testing.T, c *extractCluster) {
		c.Wire.Cut("n1", "n3")
		if separate, together := c.read(false, 2), c.read(true, 2); separate != 1 || together != 1 {
			t.Errorf("%d and %d pages, want one of each form", separate, together)
		}
	})
}

func TestExtractPageWithAFalseExtractIsNotSigned(t *testing.T) {
	withExtracts(t, 0, func(t *testing.T, c *extractCluster) {
		c.extracts[70].Operations[0].Operation = deposit(2)
		if page, err := c.running["n1"].SignExtractPage(t.Context(), c.extracts, true); err == nil {
			t.Errorf("%d extracts were signed", len(page))
		}
	})
}

func TestExtractSigningStopsWhenTheReaderLeaves(t *testing.T) {
	withExtracts(t, deviceDelay, func(t *testing.T, c *extractCluster) {
		ctx, leave := context.WithCancel(t.Context())
		time.AfterFunc(deviceDelay*5/2, leave)
		if _, err := c.running["n1"].SignExtracts(ctx, c.extracts); err == nil {
			t.Error("no error")
		}
		time.Sleep(10 * time.Second)
		c.wantSignatures(3)
	})
}
