package sentence

import "carbonledger/tx"

// Certified is Describe for certificates. Stored certificates are compared word for word, so it keeps the released
// sentence of an operation whose description for signers has changed.
func (w Wording) Certified(op *tx.Operation, party string) []string {
	lines := w.Describe(op, party)
	o := op.GetRefound()
	if o == nil || w == Chinese { // which has no details
		return lines
	}
	const released = "lost for ever: {Lost}\nwhat makes sure that they stay off: {Off}\n" +
		"refounding {Number}, decision {Document}, the log is now {LogOrigin}"
	kept := len(lines) - len(refounding(o)) + len(o.Validators)
	return append(lines[:kept], Figures.fill(released, o, "")...)
}
