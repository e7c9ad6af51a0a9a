#!/bin/sh
# NATS JetStream: publishes, acknowledged one by one. --store disk|tmpfs --payload 64 --inflight 1000
# needs: apt-get install nats-server golang-go golang-github-nats-io-go-nats-dev
here=$(cd "$(dirname "$0")" && pwd)
"$here/../common/gobuild.sh" "$here/natsload.go" /tmp/peers/bin/natsload || exit 1
exec node "$here/run.mjs" "$@"
