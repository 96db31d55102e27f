// Package documents tests the document service with real processes. Its own test runs the suite on directories, and
// test/foreign runs it on an S3 server.
package documents
