// Package nginx tests a validator and the public site behind a real nginx. It needs the build tag nginx:
// see .ci/steps/nginx.
package nginx
