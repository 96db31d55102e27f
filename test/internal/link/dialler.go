//go:build linux

package link

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
)

// dialler returns the member whose process holds the other end of a connection, or nil. All members dial from the
// loopback address, so only the kernel can tell them apart.
func dialler(conn net.Conn, members []Member) (*Member, error) {
	socket, err := farSocket(conn)
	if socket == "" {
		return nil, err
	}
	for _, m := range members {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", m.PID())) // the pattern is well formed
		for _, file := range files {
			if target, err := os.Readlink(file); err == nil && target == socket {
				return &m, nil
			}
		}
	}
	return nil, nil
}

// farSocket returns the kernel's name for the other end of a connection, or "" if that is closed. The kernel builds
// its table slowly while it is read, so reading stops at the match.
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
