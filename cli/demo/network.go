package demo

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"carbonledger/cli/exit"
	"carbonledger/cli/local"
	"carbonledger/cli/localnet"
	"carbonledger/cli/scenario"
	"carbonledger/internal/userdir"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// keyring returns the keys of a scenario's party.
type keyring func(party string) ([]tx.PrivateKey, error)

// start creates the network, starts its validators, document service and site, and connects the clients.
func (d *demo) start(ctx context.Context, genesis localnet.Options, keys keyring) error {
	if err := d.create(genesis); err != nil {
		return err
	}
	if err := d.startDocuments(keys); err != nil {
		return err
	}
	d.lights = &lights{net: d.net}
	following, cancel := context.WithCancel(context.WithoutCancel(ctx))
	wait := d.lights.follow(following)
	d.closers = append([]func() error{func() error { cancel(); wait(); return nil }}, d.closers...)
	if err := d.serveSite(ctx); err != nil {
		return err
	}
	d.say("watch it in a browser: %s", d.site)
	if d.screen != nil {
		d.screen.print(" Watch it in a browser: "+d.site, " Then work at a desk:   "+d.lobbyAddress(), "")
		d.watch(ctx)
	}
	d.say("%d validators in %s", len(d.net.Validators), d.net.Dir)
	d.tell("Starting %d validators.", len(d.net.Validators))
	if err := d.net.StartAll(ctx); err != nil {
		return err
	}
	auditor, err := keys(scenario.Auditor)
	if err != nil {
		return err
	}
	return d.connect(auditor[0])
}

// create writes the network's files; nothing runs yet.
func (d *demo) create(o localnet.Options) (err error) {
	if o.Dir, err = d.directory(); err != nil {
		return err
	}
	if o.P2PPorts, err = local.FreePorts(demoNodes); err != nil {
		return err
	}
	o.Sites, o.ScriptClock, o.Documents = localnet.Sites(demoNodes), true, true
	n, err := localnet.Found(o)
	if err != nil {
		return err
	}
	if d.net, err = localnet.New(n); err != nil {
		return err
	}
	d.net.PrimarySite = n.Nodes[0].Site
	d.closers = append(d.closers, func() error { d.net.Stop(); return nil })
	return nil
}

// directory is where the network lives. A temporary one is removed at the end, unless the demo
// failed: the validators' logs say why.
func (d *demo) directory() (string, error) {
	if d.data == "" {
		dir, err := os.MkdirTemp("", "carbonledger-demo-")
		if err != nil {
			return "", fmt.Errorf("make a directory for the network: %w", err)
		}
		d.closers = append(d.closers, func() error {
			if d.failed {
				return nil
			}
			return os.RemoveAll(dir)
		})
		return dir, nil
	}
	if entries, err := userdir.Read(d.data); err == nil && len(entries) > 0 {
		return "", exit.Usage(fmt.Errorf("--data %s is not empty: a network is never overwritten; choose another directory", d.data))
	}
	if err := os.MkdirAll(d.data, 0o700); err != nil {
		return "", fmt.Errorf("make the network's directory: %w", err)
	}
	return filepath.Abs(d.data)
}

// connect makes the clients: one that submits, and one that reads as the auditor. Reads ask for the height of the last
// receipt, so a validator may answer them during an election.
func (d *demo) connect(auditorKey tx.PrivateKey) (err error) {
	if d.client, err = api.NewClient(api.ClientConfig{Addresses: d.net.Addresses(), AllowStale: true}); err != nil {
		return err
	}
	d.closers = append(d.closers, d.client.Close)
	d.reader, err = api.NewClient(api.ClientConfig{
		Addresses: d.net.Addresses(), Party: scenario.Auditor, Key: &auditorKey, Domain: d.net.Document.Hash(),
		AllowStale: true,
	})
	if err != nil {
		return err
	}
	d.closers = append(d.closers, d.reader.Close)
	return nil
}
