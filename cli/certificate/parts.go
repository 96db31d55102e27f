package certificate

import (
	"cmp"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// FieldLabel returns the label of a field of an operation's message in both languages, or else the field's own name.
func FieldLabel(message, field string) (chinese, english string) {
	label := fieldLabel(cmp.Or(rule.Named[message], &rule.Rule{}), message, field)
	return label.Chinese, label.English
}

// QRCode returns a text's QR code as the path of an SVG picture, and the length of the picture's sides.
func QRCode(text string) (path string, size int, err error) {
	picture, err := newQRPicture(text)
	return picture.Path, picture.Size, err
}

// Operations returns what the transaction did, including what its approvals carried out. A rejected one did nothing.
func (r *Registered) Operations() (all []*tx.Operation) {
	if r.Outcome().Reason == tx.Accepted {
		for _, d := range r.done {
			all = append(all, d.Operation)
		}
	}
	return all
}
