#- before: go mod init
awk '/^```/ { inside = $0 == "```go"; next } inside' "$GUIDE_REPOSITORY/docs/reference/go-client.md" >main.go
go mod init example.com/deposit
go mod edit -require carbonledger@v0.0.0 -replace carbonledger="$GUIDE_REPOSITORY"
# In place of "go mod tidy", which also downloads the test dependencies of every library.
cp "$GUIDE_REPOSITORY/go.sum" .
go list -mod=mod -deps . >/dev/null
