// Package production runs five validators as the deployment guide describes: every signing key in SoftHSM2, and a real
// Prometheus with the shipped rules and dashboards. It needs the programs that ".ci/run production" installs:
//
//	go test -tags production ./test/production
package production
