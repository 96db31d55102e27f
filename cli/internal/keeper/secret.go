package keeper

import (
	"crypto/rand"
	"fmt"
	"hash/crc32"
	"os"
	"runtime"
	"strings"

	"carbonledger/internal/textfile"
	"carbonledger/tx/durable"
	"carbonledger/tx/limited"
)

// withChecksum is the line of a secret file. Without the checksum, a damaged secret would look like another one.
func withChecksum(secret string) string {
	return fmt.Sprintf("%s-%08X", secret, crc32.ChecksumIEEE([]byte(secret)))
}

func createSecret(path string) error {
	return durable.Create(path, []byte(withChecksum(rand.Text()+rand.Text())+"\n"), 0o600)
}

func readSecret(path string) ([]byte, error) {
	content, err := textfile.ReadFile(path, limited.MaxSecretBytes)
	if err != nil {
		return nil, fmt.Errorf(`%w: restore the secret from its backup, or create the first one with "keeper new-secret"`, err)
	}
	if info, err := os.Stat(path); err == nil && info.Mode()&0o007 != 0 && runtime.GOOS != "windows" {
		return nil, fmt.Errorf("%s is open to every user of this machine: run chmod 600 on it", path)
	}
	line := strings.TrimSpace(string(content))
	secret, _, _ := strings.Cut(line, "-")
	if len(secret) < 52 || line != withChecksum(secret) { // 260 bits in base 32
		return nil, fmt.Errorf("%s is damaged, or is not a keeper's secret: restore it from its backup", path)
	}
	return []byte(secret), nil
}
