package core

import (
	"cmp"
	"reflect"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// Action is the one entry that describes an operation to the desk. The form, the signing page, the receipt and the
// lists all read it. Op, Heading and a verb are required.
type Action struct {
	// Op is the operation's message, such as new(tx.Surrender).
	Op any
	// Heading is the operation's place under "All actions". It is one of Catalog.Headings.
	Heading page.Text
	// Verb completes "Sign and …", so in English it starts in lower case. If the verb depends on the content, either
	// Decision names the boolean field whose answers are the verbs, or VerbOf returns it (or "" to use Verb).
	Verb     page.Text
	Decision string
	VerbOf   func(page.Language, *tx.Operation) string
	// Fields adds to what a field's type, the rule's row and Catalog.Fields already say about it.
	Fields Fields

	// How people reach the form.

	// Shortcut is the role that has a button for the operation on its home page.
	Shortcut tx.Role
	// FromAccount puts a link on the pages of other parties' accounts.
	FromAccount AccountLink
	// Screen is the path of a screen that replaces the form, unless the address fills in the field FormWith.
	Screen, FormWith string
	// OfferedOn is a menu screen that leads to the form, so that "All actions" can fold the operation away. There,
	// Distinction tells it apart from operations with similar names.
	OfferedOn   string
	Distinction page.Text
	// Sheet is set if the operation's command takes --table.
	Sheet *Sheet
	// Offered reports whether this network has the operation, beyond the roles and versions in its rule.
	Offered func(*Visit) bool
	// Implied operations have no form, because the desk adds them where they are needed. Like Preparatory ones, they
	// are left out of the title of a draft that has other operations.
	Implied, Preparatory bool
	// Show builds the form's page in place of Form.Generate. Read returns the messages to sign in place of
	// Form.Message, or nil if it has handled the request itself.
	Show func(*Form)
	Read func(*Form) []any

	// The signing page.

	// Says replaces the rule's sentence, where that does not read well. It may also use {verb} and {total}.
	// SaysOtherwise replaces it where VerbOf returns another verb. {-Tonnes} reverses the sign of a quantity.
	Says, SaysOtherwise page.Text
	// Meaning explains what the operation does beyond its verb and fields. MeaningIf limits it to some contents.
	Meaning   page.Text
	MeaningIf func(*tx.Operation) bool
	// FoldLists closes the operation's lists and figures if the screen shows them in a form of its own.
	FoldLists bool
	// OwnResult is set if the title and Catalog.Estimates say all that matters, so that the fields can be folded too.
	OwnResult bool
	// NamesOperations is set if a value can contain the identifier of an operation, which warnings must not translate.
	NamesOperations bool
	// Referent describes the record that the operation names only by its number.
	Referent func(*Referent, *tx.Operation)
	// Concerns names the parties that the operation is about, if its fields and its referent do not.
	Concerns func(*Lookup, *tx.Operation) []string
	// NoSum is set if the operation's tonnes and money move nothing. SumLabel names the total that it counts towards
	// in place of the operation's name, and SumNote qualifies that total.
	NoSum    bool
	SumLabel func(*tx.Operation) page.Text
	SumNote  page.Text
	// WayOut corrects the rule's way out for one content: with another text, or by declaring it final.
	WayOut func(*tx.Operation) (instead page.Text, final bool)
	// RestsOnFiles is set if signers rely on the booked files of the year or the project's stage that the operation names.
	// RestsOnRecord instead names the one kind of record that they rely on, and is ignored without a document service.
	RestsOnFiles  bool
	RestsOnRecord string
	// Spends is set if the operation takes its Tonnes of its Instrument from the sender's registry holding.
	Spends bool

	// The warning against booking the same action twice.

	// Repeatable operations are idempotent, and get no warning.
	Repeatable bool
	// Ended reports whether a booked operation is no longer in effect, so that it may be entered again.
	Ended func(*Lookup, *tx.Operation) bool
	// Combine identifies one action that the desk has divided into several operations. The key is empty if they are
	// not one action. The variant, if known, tells actions with the same key apart.
	Combine func([]tx.Operation) (key, variant string)

	// The receipt.

	// Next says what happens next. The receipt links to the first of NextScreens that the role may open.
	Next        page.Text
	NextScreens []string
	// Result reads from the ledger what the operation has achieved.
	Result func(*Receipt, *tx.Operation)
	// Outcome is required if the operation can do less than it asks. Entries in lists lead with it: see Booking.Outcome.
	Outcome func(*Booking, *tx.Operation) string
}

// Name returns the name of the operation, as in its rule.
func (a *Action) Name() string { return reflect.TypeOf(a.Op).Elem().Name() }

// Sheet describes the spreadsheet that can replace an operation's form.
type Sheet struct {
	Kind *bulk.Kind
	// Hint explains the columns.
	Hint page.Text
	// Path is the screen that takes the spreadsheet, if that is not tables/OPERATION.
	Path string
	// Title is set if the spreadsheet serves only one use of the operation, and Role if only that role has this use.
	Title page.Text
	Role  tx.Role
}

// SheetOf returns the spreadsheet that the reader may use for an operation, or nil.
func SheetOf(v *Visit, operation string) *Sheet {
	sheet := v.Catalog.Action(operation).Sheet
	if sheet == nil || !v.MayAsk(operation) {
		return nil
	}
	if sheet.Role != tx.RoleUnspecified && !v.Is(sheet.Role) {
		return nil
	}
	return sheet
}

// SheetLink links to the screen for an operation's spreadsheet.
func SheetLink(v *Visit, operation string, pairs ...any) page.Link {
	sheet := v.Catalog.Action(operation).Sheet
	return page.Link{Text: cmp.Or(sheet.Title.In(v.Language), v.T("按表格批量办理", "Use a spreadsheet")),
		Href: v.Link(cmp.Or(sheet.Path, "tables/"+operation), pairs...)}
}

// AccountLink leads from an account's page to a form in which Field names that account.
type AccountLink struct {
	Order int
	Field string
	// Accounts selects the accounts that have the link; nil means every account that the reader's role opens.
	Accounts func(*Visit, *tx.Party) bool
}

// Fields describes fields by their Go names. A key MESSAGE.FIELD tells apart the fields of nested messages.
type Fields map[string]Field

// Field describes a field of an operation. All its parts are optional.
type Field struct {
	// Label names the field everywhere. The form also shows Hint and Unit.
	Label, Hint, Unit page.Text
	// Empty tells signers what an empty field means. Yes and No name the values of a boolean.
	Empty, Yes, No page.Text
	Is             form.Trait
	// Choices turns the input into a list. Other is the label of a second input, for a value that the list lacks.
	Choices func(*Visit) []page.Option
	Other   page.Text
	// Accounts selects the accounts that a field with the trait form.Account offers.
	Accounts func(*Visit, *tx.Party) bool
	// For lists the roles whose form has the field; nil means all.
	For []tx.Role
}

func (f Field) spec() form.Spec {
	return form.Spec{Label: f.Label, Hint: f.Hint, Unit: f.Unit, Empty: f.Empty, Yes: f.Yes, No: f.No,
		Other: f.Other, Is: f.Is}
}

// Referent is a record that an operation names only by its number. It is read from a node, and is not signed.
type Referent struct {
	*Lookup
	// Title is empty if the operation refers to no record, and Facts if the record cannot be read.
	Title string
	Facts page.Facts
	// Holder owns the allowances, where that is not the sender.
	Holder, Instrument string
	Side               tx.Side
	// Tonnes is set if the operation has no quantity of its own.
	Tonnes tx.Tonnes
}

// Fact adds a value of the record, unless it is empty.
func (r *Referent) Fact(zh, en string, value any) {
	if shown := r.Visit.Show(value); shown != "" && shown != page.None {
		r.Facts = append(r.Facts, page.Fact{Label: r.Visit.T(zh, en), Value: shown})
	}
}

// Vintage adds the record's instrument.
func (r *Referent) Vintage(instrument string) {
	r.Instrument = instrument
	r.Fact("品种", "Vintage", instrument)
}

// Referent reads the record that an operation refers to, if there is one.
func (l *Lookup) Referent(op *tx.Operation) *Referent {
	r := &Referent{Lookup: l}
	if describe := l.Visit.Catalog.Of(op).Referent; describe != nil {
		describe(r, op)
	}
	return r
}

// Receipt is what a booked draft has achieved, and what comes next. It is read from the ledger as it stands.
type Receipt struct {
	*Lookup
	Draft *draft.Draft
	// Repetition is set unless the booking is known to be new. If it gets lines, it replaces the confirmation.
	Repetition *page.Message
	// Earlier is set if the draft was found to be booked already.
	Earlier bool

	// Title and Results form the confirmation, Steps say what happens next, and the first three Links become buttons.
	Title          string
	Results, Steps []string
	Links          []page.Link
}

// SetTitle sets the title, unless there already is one.
func (r *Receipt) SetTitle(zh, en string) { r.Title = cmp.Or(r.Title, r.Visit.T(zh, en)) }

// Result adds a line to the confirmation. Like Step and Link, it ignores duplicates.
func (r *Receipt) Result(zh, en string, values ...any) {
	r.Results = AppendNew(r.Results, r.Visit.T(zh, en, values...))
}

func (r *Receipt) Step(zh, en string, values ...any) {
	r.Steps = AppendNew(r.Steps, r.Visit.T(zh, en, values...))
}

func (r *Receipt) Link(text, href string) {
	if href != "" {
		r.Links = AppendNew(r.Links, page.Link{Text: text, Href: href})
	}
}

// LinkScreen links to the first of some menu screens that the desk's role may open.
func (r *Receipt) LinkScreen(paths ...string) {
	for _, path := range paths {
		if s := r.Visit.Openable(path); s != nil {
			r.Link(r.Visit.T("前往“%v”", "Go to %v", s.Menu), r.Visit.Link(path))
			return
		}
	}
}

// Unread says that a result is missing from the receipt.
func (r *Receipt) Unread() {
	r.Step("未能读取办理结果，请稍后刷新本页。", "The result could not be read. Reload this page later.")
}
