package node_test

import (
	"context"
	"crypto/tls"
	"testing"

	"carbonledger/node"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health/grpc_health_v1"
)

// A validator answers its peers until the end of its shutdown, but stops cosigning earlier.
func TestCheckDoesNotCountAStoppingValidator(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, 3)
	w.start()
	asked, leaving := w.nodes[0], w.nodes[2]
	await(t, "every site may fail", func() bool { return len(asked.Check().SurvivableSites) == 3 })

	// An open stream makes the shutdown last.
	anyKey := credentials.NewTLS(&tls.Config{InsecureSkipVerify: true})
	conn, err := grpc.NewClient(leaving.APIAddress(), grpc.WithTransportCredentials(anyKey))
	must(t, err)
	defer func() { must(t, conn.Close()) }()
	watch, err := grpc_health_v1.NewHealthClient(conn).Watch(t.Context(), &grpc_health_v1.HealthCheckRequest{})
	must(t, err)
	_, err = watch.Recv()
	must(t, err)
	stopped := make(chan error)
	go func() { stopped <- leaving.Stop(context.Background()) }()
	<-leaving.Stopping()
	if h := asked.Check(); len(h.CriticalSites) == 0 {
		t.Errorf("no site is critical, and the warnings are %q", h.All)
	}

	must(t, <-stopped)
	w.nodes[2], err = node.Start(w.config(leaving.Name()))
	must(t, err)
}
