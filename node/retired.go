package node

// LogAddress is host:port of the log, empty for none.
//
// Deprecated: use HTTPAddress.
func (n *Node) LogAddress() string { return n.HTTPAddress() }
