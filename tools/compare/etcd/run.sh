#!/bin/sh
# etcd: puts to the leader. --store disk|tmpfs --payload 64 --inflight 1000 --connections 100
# needs: apt-get install etcd-server golang-go golang-etcd-server-dev
here=$(cd "$(dirname "$0")" && pwd)
"$here/../common/gobuild.sh" "$here/etcdload.go" /tmp/peers/bin/etcdload || exit 1
exec node "$here/run.mjs" "$@"
