package warning

import (
	"fmt"
	"time"

	"carbonledger/tx"
)

const (
	// expiryNotice is how long before its end a key or certificate gets a warning.
	expiryNotice = 60 * 24 * time.Hour
	// expiryCritical is how long before its end that warning is critical, if the end would stop work.
	expiryCritical = 14 * 24 * time.Hour
)

// End is the end date of a key or certificate.
type End struct {
	Kind, Subject string
	// At is the last instant at which it is valid; 0 if it never ends.
	At tx.Instant
	// From is the first such instant, if it has one.
	From tx.Instant
	// What names it. Stops is what cannot be done without it; empty if the network can do without.
	What, Stops, Remedy string
}

// Expiry warns of an end that is near or has passed, and of a beginning that has not come. Every program uses it.
func Expiry(now tx.Instant, e End) []Warning {
	if e.From > now {
		text := fmt.Sprintf("%s is not valid before %s, which stops %s", e.What, e.From, e.Stops)
		return []Warning{{Kind: e.Kind, Subject: e.Subject, Critical: true, Text: text, Remedy: e.Remedy}}
	}
	left := int64(e.At - now) // in milliseconds, because a Duration overflows within the range of dates
	if e.At == 0 || left > expiryNotice.Milliseconds() {
		return nil
	}
	w := Warning{Kind: e.Kind, Subject: e.Subject, Text: fmt.Sprintf("%s expires at %s", e.What, e.At), Remedy: e.Remedy}
	if left < 0 {
		w.Text = fmt.Sprintf("%s expired at %s", e.What, e.At)
	}
	if e.Stops != "" {
		w.Text += ", which stops " + e.Stops
	}
	w.Critical = e.Stops != "" && left <= expiryCritical.Milliseconds()
	w.Advisory = !w.Critical
	return []Warning{w}
}

// CertificateEnd describes the end of the certificate chain that a program serves.
func CertificateEnd(owner string, from, until time.Time) End {
	return End{
		Kind: KindCertificateExpiry, Subject: owner, From: tx.Instant(from.UnixMilli()), At: tx.Instant(until.UnixMilli()),
		What: "a certificate in the TLS chain of " + owner, Stops: "clients from connecting",
		Remedy: "replace the tls-cert and tls-key files of " + owner + ", which needs no restart",
	}
}

// NoRenewal warns of a network that nobody could govern once its dated keys have ended. Expiry reports when that is.
func NoRenewal() Warning {
	return Warning{
		Kind: KindNoRenewal, Advisory: true,
		Text:   "once the governing parties' dated keys have expired, too few keys remain to renew them",
		Remedy: `give enough persons of the ministry keys without an end date, with "key add"`,
	}
}
