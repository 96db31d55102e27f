package profile

import (
	"encoding/json"
	"slices"
	"strings"

	"carbonledger/cli/internal/netfile"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/textfile"
)

// The formats of a File, besides netfile.Format.
const (
	Invitation = "carbonledger-invitation/1"
	KeyRequest = "carbonledger-key-request/1"
	Backup     = "carbonledger-key-backup/1"
	stored     = "carbonledger-desk-profile/1"
)

var formatNames = map[string]bilingual.Text{
	netfile.Format: bilingual.Pair("网络文件", "a network file"),
	Invitation:     bilingual.Pair("邀请文件", "an invitation"),
	KeyRequest:     bilingual.Pair("密钥申请文件", "a key request"),
	Backup:         bilingual.Pair("密钥备份（切勿交给他人）", "a key backup, which must not be given to anybody"),
}

// File is what people carry between desks. Its format says which fields it has.
type File struct {
	Format  string           `json:"format"`
	Network *netfile.Network `json:"network,omitempty"`
	Identity
	// Proven is the public key of a KeyRequest, as "keys prove" prints it.
	Proven string `json:"proven,omitempty"`
	// Key is the encrypted key file of a Backup.
	Key string `json:"key,omitempty"`
}

// Identity says whose a key is, or is meant to become.
type Identity struct {
	// Party is empty until a new company has applied.
	Party string `json:"party,omitempty"`
	// Name is the account's.
	Name    string  `json:"name,omitempty"`
	Person  string  `json:"person,omitempty"`
	Purpose Purpose `json:"purpose,omitempty"`
	// Application is the signed form of the latest application for an account.
	Application []byte `json:"application,omitempty"`
}

// Purpose is how a new key is to get onto the ledger. It is empty once the key is there.
type Purpose string

// The purposes.
const (
	Apply   Purpose = "apply"
	Join    Purpose = "join"
	Replace Purpose = "replace"
)

// Encode returns the file's content.
func (f *File) Encode() ([]byte, error) { return json.MarshalIndent(f, "", "  ") }

// Decode reads a file of one of the formats. Its errors are in both languages.
func Decode(content []byte, formats ...string) (*File, error) {
	if len(content) > netfile.MaxBytes {
		return nil, bilingual.Errorf("文件超过%d MiB", "the file is larger than %d MiB", netfile.MaxBytes>>20)
	}
	f := &File{}
	err := json.Unmarshal(textfile.DecodeIfText(content), f)
	name, known := formatNames[f.Format]
	switch wanted := slices.Contains(formats, f.Format); {
	case wanted && err == nil && (f.Network != nil || f.Format == KeyRequest):
		return f, nil
	case !wanted && known:
		return nil, bilingual.Errorf("这是%v", "this is %v", name)
	case !wanted && strings.HasPrefix(f.Format, "carbonledger-"):
		return nil, bilingual.Errorf("此文件另有用途，或须用更新版本的程序打开",
			"the file is for something else, or needs a newer program")
	}
	return nil, bilingual.Errorf("文件已损坏，或不是所需的文件", "the file is damaged, or of another kind")
}
