package p2p

import (
	"errors"
	"testing"
	"time"
)

// TestGreet: two hosts that do not admit each other exchange news and proofs, and gain no access.
func TestGreet(t *testing.T) {
	host := func(name string) (*Host, chan Report) {
		heard := make(chan Report, 8)
		h := node(t, name, func(c *Config) {
			c.Network, c.OnReport = [32]byte{name[0]}, func(r Report) { heard <- r }
		})
		h.SetNews([]byte("news of "+name), []byte("proof of "+name))
		return h, heard
	}
	a, atA := host("a")
	b, atB := host("b")
	if err := a.Greet(t.Context(), b.asPeer()); err != nil {
		t.Fatal(err)
	}
	for from, heard := range map[*Host]chan Report{a: atB, b: atA} {
		select {
		case r := <-heard:
			name := from.config.Name
			if string(r.News) != "news of "+name || string(r.Proof) != "proof of "+name || !r.Key.Equal(from.asPeer().Key) || r.Network != from.config.Network {
				t.Errorf("from %s: %+v", name, r)
			}
		case <-time.After(time.Minute):
			t.Fatalf("no news from %s", from.config.Name)
		}
	}
	if _, err := a.Dial(t.Context(), "b", "raft"); !errors.Is(err, ErrNotAdmitted) {
		t.Errorf("a dial after the greeting: %v", err)
	}
	impostor := b.asPeer()
	impostor.Key = node(t, "c").asPeer().Key
	if err := a.Greet(t.Context(), impostor); err == nil {
		t.Error("a host with another key was greeted")
	}
}
