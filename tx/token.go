package tx

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// tokenTag is the domain-separation tag of a read token. It keeps a token's signature from being valid for a
// transaction or a signed read request.
const tokenTag = "carbonledger/token/v1\x00"

const (
	// LongestToken is the maximum lifetime of a read token.
	LongestToken  = 24 * time.Hour
	maxTokenBytes = 4096
)

// Token is an expiring bearer token with which a client that cannot sign each request reads as a party. It cannot
// submit transactions. The signing key is looked up on each read, so revoking the key also invalidates the token.
type Token struct {
	Party string
	Key   PublicKey
	// Until is the time at which the token expires.
	Until Instant
	// Methods lists the API methods that the token permits. An empty list permits all.
	Methods []string
}

// Opens reports whether the token permits calls to the given API method.
func (t *Token) Opens(method string) bool {
	return len(t.Methods) == 0 || slices.Contains(t.Methods, method)
}

// claims returns the signed content of the token: party, key, expiry and methods, separated by line feeds. No field may
// contain a line feed.
func (t *Token) claims() string {
	return strings.Join([]string{t.Party, t.Key.String(), strconv.FormatInt(int64(t.Until), 10), strings.Join(t.Methods, " ")}, "\n")
}

// NewToken returns an encoded read token for party, signed with key, which must be one of the party's keys. The token
// expires at until, and permits the given API methods, or all if none are given.
func NewToken(d Domain, party string, key PrivateKey, until Instant, methods ...string) (string, error) {
	t := Token{Party: party, Key: key.Public(), Until: until, Methods: methods}
	claims := t.claims()
	if strings.Count(claims, "\n") != 3 {
		return "", errors.New("tx: a token's party and methods must not contain line feeds")
	}
	signature, err := key.Sign(message(tokenTag, d, []byte(claims)))
	if err != nil {
		return "", err
	}
	text := base64.RawURLEncoding
	return text.EncodeToString([]byte(claims)) + "." + text.EncodeToString(signature), nil
}

// OpenToken decodes a read token and verifies its signature. The caller must still check that the token has not
// expired, and that the key belongs to the party.
func OpenToken(d Domain, s string) (Token, error) {
	var t Token
	if len(s) > maxTokenBytes {
		return t, fmt.Errorf("tx: a token has at most %d bytes", maxTokenBytes)
	}
	text := base64.RawURLEncoding.Strict()
	first, second, _ := strings.Cut(s, ".")
	claims, err1 := text.DecodeString(first)
	signature, err2 := text.DecodeString(second)
	fields := strings.Split(string(claims), "\n")
	if err1 != nil || err2 != nil || len(fields) != 4 {
		return t, errors.New("tx: this is no token: \"carbonledger token\" makes one")
	}
	key, err := ParsePublicKey(fields[1])
	if err != nil {
		return t, fmt.Errorf("tx: a token's key: %w", err)
	}
	until, err := strconv.ParseInt(fields[2], 10, 64)
	if err != nil {
		return t, fmt.Errorf("tx: a token's expiry: %w", err)
	}
	if key.Validate() != nil || !verifyOne(key, message(tokenTag, d, claims), signature) {
		return t, errors.New("tx: the token's signature does not fit it, or it is of another network")
	}
	t = Token{Party: fields[0], Key: key, Until: Instant(until)}
	if fields[3] != "" {
		t.Methods = strings.Split(fields[3], " ")
	}
	return t, nil
}
