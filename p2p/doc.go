// Package p2p carries bytes between the admitted peers of one ledger: a peer's identity, the allow list, and named
// streams that look like net.Conn. It knows no consensus and no transactions, and it is the only home of go-libp2p.
//
// Its promises:
//
//   - Identity is an Ed25519 key. A connection is TCP with libp2p TLS and yamux; there is no certificate date, no relay,
//     no discovery, no address exchange: whom we may talk to, and where, comes from [Host.SetPeers] alone.
//     [Host.Greet] exchanges a hello, and nothing else, with a peer outside that list.
//   - A stream that [Host.Listen] hands out comes from a peer that stood on the allow list when it was opened, and its
//     RemoteAddr is the name that the allow list gives this peer. When a peer leaves the list, or its name or key changes,
//     its connections close, and with them all its streams.
//   - A stranger may connect and say hello, nothing else. It learns why it is refused and is then disconnected. At most
//     [maxUnlisted] strangers are connected at a time, each for at most [unlistedLifetime] and [unlistedStreams] streams.
//   - The network's name is part of every protocol name but the hello's, so that two ledgers, or one before and after a
//     refounding, cannot mix their streams. A hello brings news along ([Config.News]): so those before it hear of it.
//   - [Host.Dial] says why it failed: [ErrNotAdmitted], [ErrOtherGenesis], [ErrOtherVersion], [ErrUnreachable]. It never
//     backs off: a peer that is back is reached by the next Dial. Pacing is the caller's.
//   - On Linux, a connection whose packets are lost is closed after [Config.Silence], at both ends. Any other silent
//     connection, such as that of a frozen process, is closed within [keepAlive] plus [writeTimeout].
//
// It promises no delivery: a closed or reset connection may lose what was written to it.
package p2p
