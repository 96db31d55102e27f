package domain

import (
	"bytes"
	"encoding/hex"
	"errors"
	"strings"

	"carbonledger/cli/certificate"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/query"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

func proofPolicy(v *core.Visit) (*proof.Policy, error) {
	if p := v.Config.Policy; p != nil {
		return p, nil
	}
	text, err := query.Policy(v.Ctx, v.Client, &v.Config.Founding, 0)
	if err != nil {
		return nil, err
	}
	return proof.ParsePolicy(text)
}

// Certify fetches the proof of a transaction and verifies it.
func Certify(v *core.Visit, id []byte) (*certificate.Certificate, error) {
	policy, err := proofPolicy(v)
	if err != nil {
		return nil, err
	}
	out, err := v.Client.GetProof(v.Ctx, &api.GetProofRequest{Id: id})
	if err != nil {
		return nil, err
	}
	c, err := certificate.Sources{Receipt: out.Receipt, Leaf: out.Record}.Certify(policy)
	if err == nil && !bytes.Equal(c.Main.Outcome().Id, id) {
		err = errors.New("the node sent the proof of another transaction")
	}
	return c, err
}

// LedgerImprint identifies a document that the desk compiles from the ledger, and that no authority has issued.
func LedgerImprint(v *core.Visit, number string, day tx.Day) page.Imprint {
	return page.Imprint{Number: number, Date: v.Show(day),
		Issuer: v.T("碳账本工作台，依据账本%v", "carbonledger desk, from the ledger %v", v.Head.Chain.ChainId)}
}

// SiteCode shows the address of a page of the public site and its QR code, if the desk knows the site. The path must be
// escaped, omits the language prefix, and may have a query.
func SiteCode(v *core.Visit, path string) []page.Block {
	site := core.SiteAddress(v)
	if site == "" {
		return nil
	}
	address := strings.TrimRight(site, "/") + v.T("/", "/en/") + strings.TrimPrefix(path, "/")
	picture, size, err := certificate.QRCode(address)
	v.Fail(err)
	link := &page.Message{Links: []page.Link{{Text: address, Href: address}},
		Title: v.T("扫码或打开以下网址，在公众网站上核对", "Scan the code or open this address to check the public record")}
	code := &page.QRCode{Path: picture, Size: size,
		Label: v.T("公众网站网址的二维码", "QR code of the address on the public site")}
	return []page.Block{&page.Columns{Left: []page.Block{link}, Right: []page.Block{code}}}
}

func FileLinks(v *core.Visit, folder fileref.Folder, files ...tx.FileDigest) (links []page.Link) {
	for _, f := range files {
		links = append(links, signing.FileLink(v, folder, hex.EncodeToString(f.Sha256), f.Name))
	}
	return links
}

// FolderLinks returns the link to a folder's page, if the desk has a document service.
func FolderLinks(v *core.Visit, folder fileref.Folder) []page.Link {
	if v.Config.Documents == nil {
		return nil
	}
	return []page.Link{{Text: v.T("全部文件", "All files"), Href: v.Link("files/" + string(folder))}}
}

// ArchiveButton downloads a whole folder. It needs a document service.
func ArchiveButton(v *core.Visit, folder fileref.Folder) page.Buttons {
	return page.Buttons{{Text: v.T("下载全部佐证文件（ZIP）", "Download all evidence files as ZIP"),
		Href: v.Link("archive/" + string(folder))}}
}
