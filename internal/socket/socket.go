// Package socket opens the API's TCP connections. Tests replace its functions to run on virtual time, which cannot
// advance while a goroutine waits for a real socket.
package socket

import "net"

var (
	Listen = net.Listen
	Dial   = (*net.Dialer).DialContext
)
