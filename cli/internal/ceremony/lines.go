package ceremony

import (
	"errors"
	"fmt"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/internal/textfile"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/limited"
)

// ParseParty reads ID:ROLE:NAME:KEY[,KEY], where the name may have colons, and
// ROLE of a company is company@PROVINCE@USCC, that of others other@@USCC.
func ParseParty(s string) (tx.OpenAccount, error) {
	bad := fmt.Errorf("--party %q: use ID:ROLE:NAME:KEY[,KEY], such as mee:ministry:Ministry:ed25519:…, "+
		"with company@PROVINCE@USCC for the role of a company, other@@USCC for another institution", s)
	parts := strings.SplitN(s, ":", 3)
	if len(parts) != 3 {
		return tx.OpenAccount{}, bad
	}
	role, region, _ := strings.Cut(parts[1], "@")
	region, uscc, _ := strings.Cut(region, "@")
	a := tx.OpenAccount{Id: parts[0], Region: region, USCC: uscc}
	var err error
	if a.Role, err = parse.Role(role); err != nil {
		return a, fmt.Errorf("--party %q: %w", s, err)
	}
	// The keys begin at the first colon before a scheme's name.
	at := -1
	for _, scheme := range []string{":ed25519:", ":sm2:"} {
		if i := strings.Index(parts[2], scheme); i >= 0 && (at < 0 || i < at) {
			at = i
		}
	}
	if at < 0 {
		return a, bad
	}
	a.Name = parts[2][:at]
	for k := range strings.SplitSeq(parts[2][at+1:], ",") {
		public, err := tx.ParsePublicKey(k)
		if err != nil {
			return a, fmt.Errorf("--party %q: %w", s, err)
		}
		a.Keys = append(a.Keys, tx.ProvenKey{Key: public})
	}
	return a, nil
}

// ReadLines reads validators' lines: arguments, and files named as @FILE. A
// line that the shell took apart, because it was not quoted, is put together.
func ReadLines(args []string) ([]tx.Validator, error) {
	var words []string
	for _, a := range args {
		text, err := Expand(a)
		if err != nil {
			return nil, err
		}
		words = append(words, strings.Fields(text)...)
	}
	var all []tx.Validator
	for len(words) > 0 {
		end := 1
		for end < len(words) && words[end] != datadir.LineTag {
			end++
		}
		v, err := datadir.ParseLine(strings.Join(words[:end], " "))
		if err != nil {
			return nil, fmt.Errorf("validator %d of the list: %w", len(all)+1, err)
		}
		v.Voter = true
		all, words = append(all, v), words[end:]
	}
	if len(all) == 0 {
		return nil, exit.Usage(errors.New(
			"no validators: give the lines that \"carbonledger init node\" printed, or @FILE with them"))
	}
	return all, nil
}

func withoutComments(s string) string {
	var lines []string
	for line := range strings.Lines(s) {
		if !strings.HasPrefix(strings.TrimSpace(line), "#") {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "")
}

// Expand returns an argument, or for @FILE the lines of that file.
func Expand(argument string) (string, error) {
	path, isFile := strings.CutPrefix(argument, "@")
	partOfLine := argument == datadir.LineTag || strings.ContainsAny(argument, "= ")
	if !isFile && !partOfLine && Exists(argument) {
		return "", fmt.Errorf("%s is a file: write @%[1]s to read its lines, or --founder for a founder file", argument)
	}
	if !isFile {
		return argument, nil
	}
	content, err := textfile.ReadFile(path, limited.MaxSettingsBytes)
	if err != nil {
		return "", fmt.Errorf("read validators' lines: %w", err)
	}
	return withoutComments(string(content)), nil
}
