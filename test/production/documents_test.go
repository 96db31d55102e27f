//go:build production && linux

package production

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"carbonledger/test/process"
)

// startDocuments runs the packaged configuration of the document service, with a key that may only read.
func (n *network) startDocuments(t *testing.T) {
	n.documents, n.documentsMetrics = process.FreeAddress(t), process.FreeAddress(t)
	n.write("documents.toml", strings.NewReplacer(
		"/etc/carbonledger/", "", "/var/lib/", "", "127.0.0.1:7071", process.Addresses(n.Validators...),
		"127.0.0.1:7095", n.documents, "127.0.0.1:7083", n.documentsMetrics,
	).Replace(string(must(os.ReadFile("../../packaging/debian/documents.toml")))))
	n.write("documents-passphrase", "the document service's passphrase")
	n.as("documents", "keys new documents.key --work-factor 2")
	n.as("registry", "key add "+n.as("documents", "keys prove documents.key")+" --person Documents --rights view --cosign signer:second")
	n.as("documents", "config check")
	n.CLI.Spawn("documents", "documents", "serve", "--config", "documents.toml")
}

// checkDocuments uploads the trading day's verification report with a key in a token, and then loses it.
func (n *network) checkDocuments(t *testing.T, p *prometheus) {
	upload := "documents upload genesis.toml --documents http://" + n.documents
	p.await(t, "carbonledger_documents_ledger_up == 1")
	n.as("verifier", upload)
	n.as("documents", "documents check")
	p.await(t, "time() - carbonledger_documents_last_check_timestamp_seconds < 600")
	rules := string(must(os.ReadFile(monitoring + "/alerts.yml")))
	for _, metric := range regexp.MustCompile(`carbonledger_documents_\w+`).FindAllString(rules, -1) {
		p.await(t, metric)
	}

	n.run("find", "carbonledger-documents/files", "-mindepth", "2", "-type", "f", "-delete")
	n.try("documents", "documents check").Want(1)
	p.await(t, `ALERTS{alertname="CarbonledgerDocumentsLost"}`)
	n.as("verifier", upload)
	n.as("documents", "documents check")
	p.await(t, "carbonledger_documents_lost_files == 0")
}
