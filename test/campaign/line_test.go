//go:build linux

package campaign

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/test/process"
)

// oneWay is how long bytes travel from one site to another: 30 ms there and back.
const oneWay = 15 * time.Millisecond

// lines carry everything between the validators' peer ports. Each validator is known to the
// others by the port of a listener here, which passes on to its own.
type lines struct {
	t *testing.T
	// apart is a site to and from which nothing passes any more, and nobody is told so.
	apart atomic.Pointer[string]

	mu sync.Mutex
	// known are all validators that ever were.
	known []*validator
}

// cut takes a site off the others; an empty name takes none off.
func (l *lines) cut(site string) { l.apart.Store(&site) }

// open listens at a validator's peer port until the test ends, and moves the validator to another port.
func (l *lines) open(to *validator) {
	l.mu.Lock()
	l.known = append(l.known, to)
	l.mu.Unlock()
	port := process.Ports(l.t, 1)
	to.Flags = append(to.Flags, "--p2p-listen", fmt.Sprint("/ip4/127.0.0.1/tcp/", port))
	listener, err := net.Listen("tcp", process.Loopback(to.PeerPort))
	must(l.t, err)
	l.t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go l.carry(conn, to, port)
		}
	}()
}

func (l *lines) carry(near net.Conn, to *validator, port int) {
	defer near.Close()
	far, err := net.Dial("tcp", process.Loopback(port))
	if err != nil {
		return
	}
	defer far.Close()
	from := l.dialler(near) // second: it is dear, and one that is down is dialled again and again
	if from == nil {
		return // it has hung up, or its process has ended
	}
	ended := make(chan struct{}, 2)
	for _, way := range [][2]net.Conn{{near, far}, {far, near}} {
		go func() {
			l.pass(way[1], way[0], from.Site, to.Site)
			ended <- struct{}{}
		}()
	}
	<-ended
}

// piece is what was read at once, and when it is at the other end.
type piece struct {
	bytes []byte
	due   time.Time
}

// pass copies one direction. A cut line swallows what it is given, also what was on its way.
func (l *lines) pass(to io.Writer, from io.Reader, near, far string) {
	way := make(chan piece, 1024)
	go func() {
		defer close(way)
		b := make([]byte, 32<<10)
		for {
			n, err := from.Read(b)
			if n > 0 {
				p := piece{slices.Clone(b[:n]), time.Now()}
				if near != far {
					p.due = p.due.Add(oneWay)
				}
				way <- p
			}
			if err != nil {
				return
			}
		}
	}()
	for p := range way {
		process.HoldFault(time.Until(p.due))
		if apart := l.apart.Load(); apart != nil && near != far && (near == *apart || far == *apart) {
			continue
		}
		if _, err := to.Write(p.bytes); err != nil {
			break
		}
	}
	for range way { // so that its reader ends
	}
}

// dialler is the validator whose process has the other end of a connection: all of them
// come from the loopback address, and only the system knows whose port it is.
func (l *lines) dialler(conn net.Conn) *validator {
	socket, err := farSocket(conn)
	if err != nil {
		l.t.Errorf("whose connection is it: %v", err)
	}
	if socket == "" {
		return nil
	}
	l.mu.Lock()
	known := slices.Clone(l.known)
	l.mu.Unlock()
	for _, v := range known {
		if !v.Running() {
			continue
		}
		files, err := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", v.Process().PID()))
		if err != nil {
			l.t.Errorf("whose connection is it: %v", err)
		}
		for _, file := range files {
			if is, err := os.Readlink(file); err == nil && is == socket {
				return v
			}
		}
	}
	return nil
}

// farSocket is the system's name for the other end of a connection; empty where that is gone.
// The system makes its table while it is read, which is slow: no more is read than needed.
func farSocket(conn net.Conn) (string, error) {
	table, err := os.Open("/proc/net/tcp")
	if err != nil {
		return "", err
	}
	defer table.Close()
	ends := fmt.Sprintf(" 0100007F:%04X 0100007F:%04X ", conn.RemoteAddr().(*net.TCPAddr).Port, conn.LocalAddr().(*net.TCPAddr).Port)
	rows := bufio.NewScanner(table)
	for rows.Scan() {
		if strings.Contains(rows.Text(), ends) {
			return "socket:[" + strings.Fields(rows.Text())[9] + "]", nil
		}
	}
	return "", rows.Err()
}
