package operation

// Preliminary returns the signing of transactions that precede a command's own and can be repeated without harm. They
// get random references, are never prepared or sent to the inbox, and are waited for.
func (s *Signing) Preliminary() *Signing {
	p := *s
	p.reference, p.prepare, p.wait = "", false, true
	p.sendTo, p.note = nil, ""
	p.preliminary = true
	return &p
}
