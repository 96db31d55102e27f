package api

import "time"

// What others may take of a node. Each total is a budget: nobody gets more of it than is
// then still free, so that one address has at most half. Config.MaxConcurrent is the
// number of requests in progress; places follow it.
const (
	// connections: each costs a file and some 80 KiB.
	connections = 4096
	// streamsPerConnection bounds what one connection may have in the air.
	streamsPerConnection = 64
	// workers are goroutines that take one call after the other: a new one would grow its stack
	// again. Calls beyond them get their own.
	workers = 256
	// openCalls: an office that comes all at once waits for milliseconds in place of being
	// refused, so one address may have openShare times what it leaves free, 1,024.
	openCalls, openShare = 1280, 4
	// unreadBytes is what an open request may send before somebody reads it, the least
	// that gRPC knows; connectionBytes lets a large one come in one go once it is read.
	unreadBytes, connectionBytes = 64 << 10, 4 << 20
	// largeRequests is how many of the largest requests fit into the memory for all that
	// is being received and in progress, and for answers on their way: 96 MiB, for one
	// address 48, which is enough for a client with 12 of them. One that is being received
	// counts as a largest one, because nobody knows its size before it is there.
	largeRequests = 24
	// Health checks have places of their own, however busy the node is.
	healthChecks, largeHealthChecks = 256, 8
	// receiveTime is for a request to come in, so that slow senders free their place.
	receiveTime = 10 * time.Second
	// queueTime is how long a request waits for room, less than our client waits for an
	// answer: it hears why, and when to come again.
	queueTime = 2 * time.Second
	// againTime is when who was refused may come again: most requests are done by then.
	againTime = time.Second

	handshakeTime = 10 * time.Second
	idleTime      = 15 * time.Minute
	headerBytes   = 16 << 10
	// maxWait is how long a query waits for min_height, and Submit for a
	// leader, at most.
	maxWait = 10 * time.Second
	// farAhead is how many blocks above the newest height known of any peer a
	// query may wait for: more will not be there in time.
	farAhead = 1000
	// flushTime is for the last answers to leave, after the last request.
	flushTime = time.Second
)
