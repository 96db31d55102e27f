package node

// LogAddress returns the host:port of the transparency log, or "" if it is not served.
//
// Deprecated: use HTTPAddress.
func (n *Node) LogAddress() string { return n.HTTPAddress() }
