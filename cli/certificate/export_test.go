package certificate

import "carbonledger/tx/proof"

// What the tests of commands look at.
const ProofMark = proofMark

var CertificateReceipt = certificateReceipt
var ErrCertificateText = errCertificateText
var FieldNames = fieldNames
var OperationFields = operationFields
var OperationNames = operationNames

// CertifyV1 makes a certificate in the first form.
func CertifyV1(s Sources, p *proof.Policy) (*Certificate, error) { return s.certify(p, formV1) }
