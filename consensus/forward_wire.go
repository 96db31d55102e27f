package consensus

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"carbonledger/tx"
)

// A forwarded request is a list of encoded transactions. The leader's reply is a one-byte code and a list.

// These codes begin the leader's reply to a forwarded request. They stand for its receipts or for the kind of error.
const (
	codeReceipts = iota
	codeNoLeader
	codeOverloaded
	codeUnknown
	codeRejected
	codeDiskFull
	codeLater
	codeOneSite
	codePartlyExecuted // earlier releases read it as codeUnknown
)

// bookingTag precedes the byte of a Booking at the start of an encoded receipt. It is the tag of the varint field 2047,
// which earlier releases skip and do not send.
var bookingTag = []byte{0xf8, 0x7f}

// encodeAnswer encodes the result of a forwarded request as a reply code and a list of byte strings.
func encodeAnswer(receipts []Answer, err error) (code byte, list [][]byte) {
	var refused *Refused
	var later *Later
	switch {
	case err == nil:
		code = codeReceipts
		for i := range receipts {
			b, err := receipts[i].Marshal()
			if err != nil {
				panic(fmt.Sprintf("consensus: encode a receipt: %v", err))
			}
			list = append(list, slices.Concat(bookingTag, []byte{byte(receipts[i].Booking)}, b))
		}
	case errors.As(err, &refused):
		code = codeRejected
		r := tx.Receipt{
			Position: uint32(refused.Transaction), Reason: refused.Rejection.Reason, Operation: refused.Rejection.Operation,
			Subject: refused.Rejection.Subject, Have: refused.Rejection.Have, Want: refused.Rejection.Want,
		}
		b, err := r.Marshal()
		if err != nil {
			panic(fmt.Sprintf("consensus: encode a rejection: %v", err))
		}
		list = [][]byte{b}
	case errors.As(err, &later):
		code, list = codeLater, [][]byte{[]byte(later.Party), binary.BigEndian.AppendUint64(nil, uint64(later.After))}
		if later.executed > 0 {
			code, list = codePartlyExecuted, append(list, binary.BigEndian.AppendUint32(nil, uint32(later.executed)))
		}
	case errors.Is(err, ErrOneSite):
		code, list = codeOneSite, [][]byte{[]byte(strings.TrimPrefix(err.Error(), ErrOneSite.Error()))}
	case errors.Is(err, ErrOverloaded):
		code = codeOverloaded
	case errors.Is(err, ErrDiskFull):
		code = codeDiskFull
	case errors.As(err, new(unavailable)):
		code, list = codeNoLeader, [][]byte{[]byte(err.Error())}
	case errors.Is(err, ErrNoLeader):
		code = codeNoLeader
	default:
		code = codeUnknown
	}
	return code, list
}

// decodeAnswer decodes the leader's reply to a request of want transactions. A malformed reply or an unknown code
// yields ErrUnknownOutcome, because the leader may have committed the request.
func decodeAnswer(code byte, list [][]byte, want int) ([]Answer, error) {
	switch {
	case code == codeReceipts && len(list) == want:
		receipts := make([]Answer, want)
		for i := range list {
			if err := receipts[i].Unmarshal(list[i]); err != nil {
				return nil, fmt.Errorf("%w (%v)", ErrUnknownOutcome, err)
			}
			if rest, tagged := bytes.CutPrefix(list[i], bookingTag); tagged && Booking(rest[0]) <= BookingFound {
				receipts[i].Booking = Booking(rest[0])
			}
		}
		return receipts, nil
	case code == codeNoLeader && len(list) == 1:
		return nil, unavailable(fmt.Sprintf("the leader refuses: %.200s", list[0]))
	case code == codeNoLeader:
		return nil, ErrNoLeader
	case code == codeDiskFull:
		// The caller retries: the leader hands over as soon as a voter with free space can lead.
		return nil, fmt.Errorf("%w (the leader's disk is nearly full)", ErrNoLeader)
	case code == codeOneSite && len(list) == 1:
		return nil, fmt.Errorf("%w%s", ErrOneSite, list[0])
	case code == codeOverloaded:
		return nil, ErrOverloaded
	case code == codeLater && len(list) == 2 && len(list[1]) == 8:
		return nil, &Later{Party: string(list[0]), After: time.Duration(binary.BigEndian.Uint64(list[1]))}
	case code == codePartlyExecuted && len(list) == 3 && len(list[1]) == 8 && len(list[2]) == 4:
		after, executed := binary.BigEndian.Uint64(list[1]), binary.BigEndian.Uint32(list[2])
		return nil, partlyExecuted{&Later{string(list[0]), time.Duration(after), int(executed)}}
	case code == codeRejected && len(list) == 1:
		var r tx.Receipt
		if err := r.Unmarshal(list[0]); err == nil && r.Reason != tx.Accepted {
			return nil, &Refused{int(r.Position), r.Rejection()}
		}
	}
	return nil, ErrUnknownOutcome
}

// sendList writes the prefix bytes and then the list in writeList's format, in a single write unless they are large.
func sendList(w io.Writer, list [][]byte, prefix ...byte) error {
	size := len(prefix) + 4
	for _, b := range list {
		size += 4 + len(b)
	}
	to := bufio.NewWriterSize(w, min(size, 64<<10))
	_, _ = to.Write(prefix)
	writeList(to, list)
	return to.Flush()
}

// writeList writes the number of elements, and then each element preceded by its length. The numbers are 32-bit
// big-endian. The writer keeps the first error until Flush.
func writeList(to *bufio.Writer, list [][]byte) {
	var n [4]byte
	binary.BigEndian.PutUint32(n[:], uint32(len(list)))
	_, _ = to.Write(n[:])
	for _, b := range list {
		binary.BigEndian.PutUint32(n[:], uint32(len(b)))
		_, _ = to.Write(n[:])
		_, _ = to.Write(b)
	}
}

var errMessageTooLarge = errors.New("consensus: a peer's message is too large")

// readList reads a list that writeList wrote. It returns errMessageTooLarge if the list exceeds the size limits of a
// request.
func readList(from *bufio.Reader) ([][]byte, error) {
	var n [4]byte
	if _, err := io.ReadFull(from, n[:]); err != nil {
		return nil, err
	}
	count, total := int(binary.BigEndian.Uint32(n[:])), 0
	if count > maxRequestBytes/8 {
		return nil, errMessageTooLarge
	}
	list := make([][]byte, 0, min(count, 10_000))
	for range count {
		if _, err := io.ReadFull(from, n[:]); err != nil {
			return nil, err
		}
		size := int(binary.BigEndian.Uint32(n[:]))
		if total += size; size > tx.MaxTransactionBytes || total > maxRequestBytes {
			return nil, errMessageTooLarge
		}
		b := make([]byte, size)
		if _, err := io.ReadFull(from, b); err != nil {
			return nil, err
		}
		list = append(list, b)
	}
	return list, nil
}
