// Package canary tests that nobody reads a firm's figures without the right to.
//
// The test gives one firm, the canary, a unique figure in every kind of record, mostly through transactions that also
// concern another firm. It then calls every gRPC method, HTTP route, stream and export as every role, and searches the
// answers for the figures, also inside base64, hexadecimal, protobuf and zip. The table in
// docs/reference/read-access.md says who may see each.
//
// Two shorter histories read during an open slot, and after relations have ended. They compare all answers before and
// after a confidential act (network.unnoticed), which also finds sums, products and counts, and they search for names.
//
// Previews get more: every role previews each transaction before it is booked, and must get exactly its part of the
// auditor's figures. Outsiders also draft other parties' transactions to guess a secret (network.unguessed).
//
// Roles, methods and routes are enumerated, so new ones join by themselves. The test fails, and says what to add, for
//
//   - an operation that no step sends: append to steps, or add it to withoutFigures;
//   - a request field without sample values, or a method that never succeeds: add to samples;
//   - a new kind of figure in previews: add it to confidentialKinds or publicKinds.
//
// Add rows in an init function of a file named after the module.
package canary
