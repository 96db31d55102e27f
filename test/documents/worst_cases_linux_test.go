package documents

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"carbonledger/tx"
)

const (
	exportToken = "0123456789abcdef0123456789abcdef"
	requests    = "/v1/inbox/requests"
	reason      = `{"reason":"no"}`
)

// worstCase has the most expensive calls of one party on a route, and makes a usual one of another party.
type worstCase struct {
	usual func() call
	worst []call
}

func digests(contents ...string) (all []tx.FileDigest) {
	for i, content := range contents {
		sum := sha256.Sum256([]byte(content))
		all = append(all, tx.FileDigest{Name: fmt.Sprint(i, ".pdf"), Sha256: sum[:], Length: int64(len(content))})
	}
	return all
}

func noticeWith(files []tx.FileDigest) tx.Operation {
	notice := &tx.PublishNotice{Document: rand.Text(), Kind: tx.GeneralNotice, Title: "Notice", Paragraphs: []string{"Text"}, Files: files}
	return tx.Operation{Operation: &tx.Operation_PublishNotice{PublishNotice: notice}}
}

func (s *site) encode(value any) string {
	text, err := json.Marshal(value)
	s.must(err)
	return string(text)
}

// posting is a request with a transaction for each operation.
func (s *site) posting(party string, to []string, operations ...tx.Operation) call {
	var parts []map[string][]byte
	for _, o := range operations {
		parts = append(parts, map[string][]byte{"signed": s.Sign(party, o)})
	}
	return call{status: 200, token: s.token(party), line: "POST " + requests, body: s.encode(map[string]any{"transactions": parts, "to": to})}
}

// create sends a request or an application, and returns its ID.
func (s *site) create(c call) string { return strings.Split(s.call(c), `"`)[3] }

// application has a number of keys, each with a proof to verify.
func (s *site) application(keys int) call {
	account := &tx.OpenAccount{Id: "plant", Role: tx.KeyEmittingEntity, Name: "Plant", Region: "region", USCC: "914200000000000030"}
	var first tx.PrivateKey
	for range keys {
		key, keyErr := tx.GenerateKey(tx.SM2, rand.Reader)
		proven, err := tx.ProveKey(s.Founding.Hash, account.Id, key)
		s.must(keyErr, err)
		account.Keys, first = slices.Insert(account.Keys, 0, proven), key
	}
	signed, signErr := tx.NewDryRun(s.Founding.Hash, s.Body(account.Id,
		tx.Operation{Operation: &tx.Operation_OpenAccount{OpenAccount: account}},
		tx.Operation{Operation: &tx.Operation_ChangeAccount{ChangeAccount: &tx.ChangeAccount{Party: account.Id, Contact: "Li"}}},
	), first)
	// The token claims to be the registry's, which must not pay for it.
	token, err := tx.NewToken(s.Founding.Hash, "registry", first, tx.Instant(time.Now().Add(time.Hour).UnixMilli()), "AuthorizeFiles")
	s.must(signErr, err)
	return call{status: 200, token: "Bearer " + token, line: "POST /v1/inbox/applicant", body: s.encode(map[string][]byte{"signed": signed})}
}

// worstCases fills the service, and returns the cases by route. The other party is the registry.
func (s *site) worstCases() map[string]worstCase {
	as := func(token string) func(status int, line string, body ...string) call {
		return func(status int, line string, body ...string) call {
			return call{status: status, token: token, line: line, body: strings.Join(body, "")}
		}
	}
	heavyForm, form := s.application(35), s.application(1)
	bad, other, anybody, impostor := as(s.token(firm)), as(s.token("registry")), as(""), as(heavyForm.token)
	fixed := func(usual call, worst ...call) worstCase { return worstCase{func() call { return usual }, worst} }
	with := func(c call, header string) call {
		c.extraHeaders = header + "\r\n"
		return c
	}
	const own, others, small, applications = "/v1/uploads/" + firm, "/v1/uploads/registry", "small", "/v1/inbox/applications"
	large := strings.Repeat("x", 12<<20)
	upload := func(content string) call { return other(200, "PUT "+others+"/"+hash(content), content) }
	uploadLarge := bad(200, "PUT "+own+"/"+hash(large), large)
	for _, c := range []call{uploadLarge, upload(large), upload(small)} {
		s.call(c)
	}
	s.Commit(s.Sign("registry", noticeWith(digests(large, small))))
	for range 100 {
		s.Commit(s.Sign("registry", noticeWith(digests(rand.Text(), rand.Text(), rand.Text(), rand.Text()))))
	}

	// An empty list item takes two bytes, and many times that once it is decoded.
	hollow := tx.Operation{Operation: &tx.Operation_PublishNotice{PublishNotice: &tx.PublishNotice{Files: make([]tx.FileDigest, 29_000)}}}
	heavy := append(slices.Repeat([]tx.Operation{hollow}, 34), noticeWith(digests(large)))
	heavyPosting := s.posting(firm, []string{"registry"}, heavy...)
	open, closed := requests+"/"+s.create(heavyPosting), requests+"/"+s.create(s.posting(firm, nil, heavy...))
	for i := range 100 {
		id := s.create(s.posting(firm, nil, noticeWith(nil)))
		if i < 60 {
			s.call(bad(200, "POST "+requests+"/"+id+"/return", reason))
		}
	}
	s.call(bad(200, "POST "+closed+"/return", reason))
	post := func() call { return s.posting("registry", nil, noticeWith(digests(small))) }
	usual := requests + "/" + s.create(post())
	closing := func(how string) worstCase {
		next := func() call { return other(200, "POST "+requests+"/"+s.create(post())+how, reason) }
		return worstCase{next, []call{bad(200, "POST "+closed+how, reason)}}
	}
	last := post()
	nextPosting := func() call {
		s.call(other(200, "POST "+requests+"/"+s.create(last)+"/withdraw", reason))
		last = post()
		return last
	}
	removal := func() call {
		s.call(upload("draft"))
		return other(200, "DELETE "+others+"/"+hash("draft"))
	}
	heavyApplication, application := applications+"/"+s.create(heavyForm), applications+"/"+s.create(form)
	emptyParts := `{"transactions":[` + strings.Repeat("{},", 1_390_000) + "{}]}"
	emptySignatures := s.encode(map[string][]map[string][]byte{"transactions": {{"dry_run": slices.Repeat([]byte{0x12, 0}, 1_500_000)}}})
	var manyHeaders string
	for i := range 490 { // from Go 1.27 on, net/http itself refuses more than 500
		manyHeaders += fmt.Sprintf("%x:\n", i)
	}
	public := "GET /v1/files/notices/" + hash(large)

	return map[string]worstCase{
		"/":                       fixed(other(404, "GET /x"), bad(404, "GET /x"), with(bad(400, "GET /x"), manyHeaders+"z:")),
		"GET /healthz":            fixed(anybody(200, "GET /healthz"), anybody(200, "GET /healthz")),
		"GET /v1/due":             fixed(other(200, "GET /v1/due"), bad(200, "GET /v1/due")),
		"GET /v1/uploads/{party}": fixed(other(200, "GET "+others), bad(200, "GET "+own)),
		"PUT /v1/uploads/{party}/{sha256}": {
			func() call { return upload(rand.Text()) },
			[]call{uploadLarge, bad(200, "PUT "+own+"/"+hash(small), small), bad(422, "PUT "+own+"/"+hash(""), large)},
		},
		"GET /v1/uploads/{party}/{sha256}": fixed(other(200, "GET "+others+"/"+hash(small)),
			bad(200, "GET "+own+"/"+hash(large)), with(bad(206, "GET "+own+"/"+hash(large)), "Range: bytes=1-")),
		"DELETE /v1/uploads/{party}/{sha256}": {removal, []call{bad(409, "DELETE "+own+"/"+hash(large))}},
		"GET /v1/uploads/{party}/{sha256}/status": fixed(other(200, "GET "+others+"/"+hash(small)+"/status"),
			bad(200, "GET "+own+"/"+hash(large)+"/status"), impostor(403, "GET "+others+"/"+hash(small)+"/status")),
		"GET /v1/files/{file...}": fixed(other(200, "GET /v1/files/notices/"+hash(small)),
			bad(200, public), anybody(200, public), impostor(200, public), with(anybody(412, public), `If-Match: "x"`)),
		"GET /v1/folders/{folder...}": fixed(other(200, "GET /v1/folders/notices"),
			bad(200, "GET /v1/folders/notices"), anybody(200, "GET /v1/folders/notices")),
		"POST /v1/check": fixed(other(200, "POST /v1/check?entity=entity-2"), bad(200, "POST /v1/check?folder=notices")),
		"GET /v1/export/{key...}": fixed(as("Bearer "+exportToken)(200, "GET /v1/export/uploads/registry/"+hash(small)),
			bad(403, "GET /v1/export/uploads"), anybody(403, "GET /v1/export/uploads")),

		"POST " + requests: {
			nextPosting, []call{heavyPosting, bad(400, "POST "+requests, emptyParts), bad(400, "POST "+requests, emptySignatures)},
		},
		"GET " + requests:           fixed(other(200, "GET "+requests), bad(200, "GET "+requests), bad(200, "GET "+requests+"?all=true")),
		"GET " + requests + "/{id}": fixed(other(200, "GET "+usual), bad(200, "GET "+open)),
		"GET " + requests + "/{id}/files/{sha256}": fixed(other(200, "GET "+usual+"/files/"+hash(small)),
			bad(200, "GET "+open+"/files/"+hash(large))),
		"POST " + requests + "/{id}/return":   closing("/return"),
		"POST " + requests + "/{id}/withdraw": closing("/withdraw"),

		"POST /v1/inbox/applicant":      fixed(form, heavyForm),
		"GET /v1/inbox/applicant":       fixed(as(form.token)(200, "GET /v1/inbox/applicant"), impostor(200, "GET /v1/inbox/applicant")),
		"GET " + applications:           fixed(other(200, "GET "+applications), bad(403, "GET "+applications)),
		"GET " + applications + "/{id}": fixed(other(200, "GET "+application), bad(404, "GET "+heavyApplication)),
		"POST " + applications + "/{id}/return": fixed(other(200, "POST "+application+"/return", reason),
			bad(404, "POST "+heavyApplication+"/return", reason)),
	}
}
