package expiry

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"carbonledger/internal/warning"
	"carbonledger/node/secure"
	"carbonledger/tx"
)

// CheckCertificate loads a certificate, if there is one, and prints its warning. It fails only if the
// certificate is not valid now, so that an earlier warning keeps nobody from a restart.
func CheckCertificate(file, key string, stderr io.Writer) error {
	if file == "" {
		return nil
	}
	certificate, err := secure.Reloading(file, key, slog.New(slog.DiscardHandler))
	if err != nil {
		return fmt.Errorf("tls-cert and tls-key: %w", err)
	}
	from, until := secure.Validity(certificate)
	now, end := tx.Instant(time.Now().UnixMilli()), warning.CertificateEnd("this configuration", from, until)
	for _, w := range warning.Expiry(now, end) {
		if end.At < now || end.From > now {
			return errors.New(w.String())
		}
		fmt.Fprintln(stderr, "carbonledger: warning:", w)
	}
	return nil
}
