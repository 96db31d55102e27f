package rule

// Audience says who may read an operation, apart from its sender and the readers of the whole log. Validators sign
// extracts independently, so they must agree on it: do not change the audience of a released operation.
type Audience struct {
	// Public puts the accepted operation into the event stream, which anybody may read.
	Public bool
	// Parties lists, separated by spaces, the fields that name the parties whose extracts show the operation.
	//
	// A dot leads into a nested message or a signed order ("Buy.Party"). "Freeze.Party" and "Registration.Pledgor"
	// lead into the freeze or pledge that the field names. "Page" shows each party its own rows of an opening page.
	Parties string
}

var (
	// Everybody is the audience of a public operation that every extract of its transaction shows.
	Everybody = Audience{Public: true, Parties: "*"}
	// SenderOnly is the audience of an operation that no other party reads.
	SenderOnly = Audience{Parties: "-"}
)
