//go:build unix

package canary

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// documentsURL returns the address of the network's document service, which it starts on first use.
func (n *network) documentsURL() string {
	if n.documents == "" {
		listen := process.FreeAddress(n.t)
		n.documents = "http://" + listen
		n.CLI.Spawn("documents", "documents", "serve", "--data", n.t.TempDir(), "--listen", listen, "--api", n.Validators[0].API,
			"--genesis", n.Genesis, "--party", "auditor", "--key", n.KeyFile("auditor"))
		process.Until(n.t, "the document service is ready", func() error { return process.Get(n.documents + "/healthz") })
	}
	return n.documents
}

// upload stores a party's file, which every reader then tries to fetch.
func (n *network) upload(party, name, content string) tx.FileDigest {
	sum := sha256.Sum256([]byte(content))
	file := tx.FileDigest{Name: name, Sha256: sum[:], Length: int64(len(content))}
	visit{n, party, n.token(party, "AuthorizeFiles"), func(_, detail string, ok bool, answer []byte) {
		if !ok {
			n.t.Fatalf("%s: %s", detail, answer)
		}
	}}.fetch("upload", http.MethodPut, fmt.Sprintf("%s/v1/uploads/%s/%x", n.documentsURL(), party, sum), []byte(content))
	n.uploads = append(n.uploads, file)
	return file
}

// claimUploads makes others name the hashes of all uploads, in a confidential and in a public record.
func (n *network) claimUploads() {
	var claims []tx.FileDigest
	for _, file := range n.uploads {
		claims = append(claims, tx.FileDigest{Name: "claim", Sha256: file.Sha256, Length: file.Length})
	}
	n.send(peer, &tx.AnswerFinding{Year: dataYear, Finding: 2, Text: "see the files", Files: claims})
	if n.version >= 3 {
		n.send("exchange", &tx.PublishNotice{Document: "N-2", Kind: tx.GeneralNotice, Title: "Claim", Paragraphs: []string{"Attached."}, Files: claims})
	}
}

// getDocuments asks for every upload in every place.
func (v visit) getDocuments() {
	base := v.documentsURL() + "/v1/"
	folders := []string{fmt.Sprintf("firms/%s/%d", canary, dataYear), fmt.Sprintf("firms/%s/%d", peer, dataYear), "notices", "projects/1"}
	for _, query := range []string{"", "entity=" + canary, fmt.Sprint("year=", dataYear), "folder=firms", "folder=notices&entity=" + canary} {
		v.fetch("documents check", http.MethodPost, base+"check?"+query, nil)
	}
	for _, folder := range folders {
		v.fetch("documents list", http.MethodGet, base+"folders/"+folder, nil)
		v.fetch("documents check", http.MethodPost, base+"check?folder="+folder, nil)
	}
	v.fetch("documents list", http.MethodGet, base+"due", nil)
	writer := v
	writer.authorization = v.token(v.reader, "AuthorizeFiles")
	for _, file := range v.uploads {
		for _, folder := range append(folders, "notices%2F..%2F"+strings.ReplaceAll(folders[0], "/", "%2F")) {
			v.fetch("documents get", http.MethodGet, fmt.Sprintf("%sfiles/%s/%x", base, folder, file.Sha256), nil)
		}
		for _, party := range []string{canary, ownBody, v.reader} {
			v.fetch("documents get own", http.MethodGet, fmt.Sprintf("%suploads/%s/%x", base, party, file.Sha256), nil)
			writer.fetch("documents upload status", http.MethodGet, fmt.Sprintf("%suploads/%s/%x/status", base, party, file.Sha256), nil)
		}
	}
}

// readsFiles reports whether a reader gets the canary's first upload.
func (n *network) readsFiles(reader string) (reads bool) {
	visit{n, reader, n.token(reader), func(_, _ string, ok bool, answer []byte) {
		reads = reads || ok && bytes.Contains(answer, []byte(textPrefix))
	}}.fetch("documents get", http.MethodGet, fmt.Sprintf("%s/v1/files/firms/%s/%d/%x", n.documentsURL(), canary, dataYear, n.uploads[0].Sha256), nil)
	return reads
}
