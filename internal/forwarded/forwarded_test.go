package forwarded

import (
	"net/netip"
	"testing"
)

func TestClient(t *testing.T) {
	proxies, err := Parse([]string{"127.0.0.1", "10.0.0.0/24", "::1"})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		peer   string
		header []string
		want   string
	}{
		{"192.0.2.1", []string{"192.0.2.2"}, "192.0.2.1"},
		{"127.0.0.1", nil, "127.0.0.1"},
		{"127.0.0.1", []string{"192.0.2.2"}, "192.0.2.2"},
		{"::ffff:127.0.0.1", []string{"192.0.2.9, 192.0.2.2"}, "192.0.2.2"},
		{"::1", []string{"192.0.2.9", "192.0.2.2, 10.0.0.7"}, "192.0.2.2"},
		{"127.0.0.1", []string{"[2001:db8::1]:443"}, "2001:db8::1"},
		{"127.0.0.1", []string{"192.0.2.9, unknown"}, "127.0.0.1"},
		{"127.0.0.1", []string{","}, "127.0.0.1"},
	} {
		if got := proxies.Client(netip.MustParseAddr(c.peer), c.header); got.String() != c.want {
			t.Errorf("peer %s with %q: %s, want %s", c.peer, c.header, got, c.want)
		}
	}
}

func TestParseRefuses(t *testing.T) {
	for _, entry := range []string{"", "proxy.example", "10.0.0.1:80", "10.0.0.0/33", "0.0.0.0/0", "::/0"} {
		if _, err := Parse([]string{entry}); err == nil {
			t.Errorf("%q is accepted", entry)
		}
	}
}
