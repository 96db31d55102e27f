package form

import (
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/textfile"
	"carbonledger/tx"
)

// holdsKeys reports whether a field takes new keys. They come as files, or as the field's text.
func (s *slot) holdsKeys() bool {
	switch s.value.Interface().(type) {
	case tx.ProvenKey, []tx.ProvenKey:
		return true
	}
	return false
}

// readKeyFiles reads public keys with their proofs. Its errors quote no content, which may be a private key.
func (in *Input) readKeyFiles(s *slot) {
	var keys []tx.ProvenKey
	name := s.name + ContentSuffix
	in.File(name) // there must be one
	for _, f := range in.Files[name] {
		for line := range strings.Lines(string(textfile.DecodeIfText(f.Content))) {
			if line = parse.Trim(line); line == "" {
				continue
			}
			key, err := parseProvenKey(line)
			if err != nil {
				in.Fail(name, "%v不是公钥证明文件，请向持有人索取。切勿收取私钥或密钥备份。",
					"%v is not a proof of a public key. Ask its holder for one, and never accept a private key or a backup.", f.Name)
				return
			}
			keys = append(keys, key)
		}
	}
	switch to := s.value.Addr().Interface().(type) {
	case *[]tx.ProvenKey:
		*to = keys
	case *tx.ProvenKey:
		if len(keys) != 1 {
			in.Fail(name, "每次只能添加一把密钥。", "Add one key at a time.")
			return
		}
		*to = keys[0]
	}
}

// ParseKeys reads public keys with their proofs, rights and persons.
func ParseKeys(texts []string) (keys []tx.ProvenKey, err error) {
	keys = make([]tx.ProvenKey, len(texts))
	for i := 0; i < len(texts) && err == nil; i++ {
		keys[i], err = parseProvenKey(texts[i])
	}
	return keys, err
}
