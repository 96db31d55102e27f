// Package backlog is the queue of market jobs that are decided but not fully booked: ends of sessions, sweeps of a
// party's orders, and the close of a day. It exists from protocol version 3 on. See ADR 048.
package backlog

import "carbonledger/state/rule"

// Since is the first protocol version with a backlog.
const Since = 3

const rangeJob byte = 0x7d

// Subject declares the record of this package.
var Subject = rule.Subject{Records: []rule.Record{{
	Range: rangeJob, Name: "unfinished market job", Key: "name",
	Value: "argument, 8 bytes; name of the next job. Without a name: first job 0 last job. After a slash: numbers of a job's progress",
}}}

// Job is an entry of the queue. Its name is not empty, has no slash, and is unique while it is queued.
type Job struct {
	Name     string
	Argument int64
}

const argumentBytes = 8

func cell(x *rule.Tx, name string) *rule.Cell { return x.At(rule.KeyOf1(x.Key(), rangeJob, name)) }

func ends(x *rule.Tx) (first, last string) { return rule.CutKey(string(cell(x, "").Value)) }

func setEnds(x *rule.Tx, first, last string) { x.Set(cell(x, ""), []byte(first+"\x00"+last)) }

// Progress is a record that a job keeps between blocks. The job removes it before it ends.
func Progress(x *rule.Tx, name string) *rule.Cell { return cell(x, "/"+name) }

// Any reports whether a job is unfinished.
func Any(x *rule.Tx) bool { return x.Version >= Since && cell(x, "").Exists() }

// Has reports whether the job with this name is unfinished.
func Has(x *rule.Tx, name string) bool { return name != "" && Any(x) && cell(x, name).Exists() }

// Push appends a job.
func Push(x *rule.Tx, j Job) {
	x.SetNumber(cell(x, j.Name), j.Argument)
	if !Any(x) {
		setEnds(x, j.Name, j.Name)
		return
	}
	first, last := ends(x)
	c := cell(x, last)
	x.Set(c, append(rule.AppendNumbers(nil, c.Number()), j.Name...))
	setEnds(x, first, j.Name)
}

// First is the oldest job. The queue must not be empty.
func First(x *rule.Tx) Job {
	first, _ := ends(x)
	return Job{first, rule.Number(cell(x, first).Value[:argumentBytes])}
}

// Pop removes the oldest job.
func Pop(x *rule.Tx) {
	first, last := ends(x)
	c := cell(x, first)
	if first == last {
		x.Set(cell(x, ""), nil)
	} else {
		setEnds(x, string(c.Value[argumentBytes:]), last)
	}
	x.Set(c, nil)
}
