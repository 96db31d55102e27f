// Package p2p carries bytes between the admitted peers of one ledger. It provides peer identities, an allow list, and
// named streams that implement net.Conn. It knows nothing of consensus or transactions, and it is the only package that
// imports go-libp2p.
//
// It guarantees the following:
//
//   - A peer's identity is an Ed25519 key. A connection is TCP with libp2p TLS and yamux. There is no certificate
//     expiry, relay, discovery or address exchange: the peers and their addresses come from [Host.SetPeers] alone.
//     [Host.Greet] exchanges a hello (a status message), and nothing else, with a peer outside that list.
//   - A stream from [Host.Listen] comes from a peer that was on the allow list when the stream was opened, and its
//     RemoteAddr is that peer's name in the list. When a peer leaves the list, or its name or key changes, its
//     connections close, and with them all its streams.
//   - An unlisted peer may connect, and exchange only hellos and gossip. The hello tells it why it is refused, and it
//     is then disconnected. At most [maxUnlisted] such connections are open at a time, each limited by
//     [unlistedLifetime] and [unlistedStreams].
//   - The network ID is part of every protocol name except the hello's. So two ledgers, or one ledger before and after
//     a refounding (forced recovery), cannot mix their streams. A hello carries an announcement ([Config.News]), from
//     which the validators from before a recovery learn of it.
//   - [Host.Dial] reports why it failed: [ErrNotAdmitted], [ErrOtherGenesis], [ErrOtherVersion] or [ErrUnreachable]. It
//     never backs off, so the next Dial reaches a peer that has come back. The caller must pace its attempts.
//   - On Linux, a connection whose packets are lost is closed after [Config.Silence], at both ends. Any other silent
//     connection, such as that of a frozen process, is closed within [keepAlive] plus [writeTimeout].
//
// It does not guarantee delivery: a closed or reset connection may lose data that was written to it.
package p2p
