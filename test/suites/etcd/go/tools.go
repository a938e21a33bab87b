//go:build tools

// Package tools names the programs of etcd that tests compare with, so that go.mod has their
// versions.
package tools

import (
	_ "go.etcd.io/etcd/etcdctl/v3"
	_ "go.etcd.io/etcd/etcdutl/v3"
	_ "go.etcd.io/etcd/server/v3"
)
