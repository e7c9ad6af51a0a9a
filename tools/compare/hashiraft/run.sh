#!/bin/sh
# hashicorp/raft: Apply, with many futures. --store disk|tmpfs --payload 64 --inflight 1000 --append 1024
# needs: apt-get install golang-go golang-github-hashicorp-raft-dev golang-github-hashicorp-raft-boltdb-dev
here=$(cd "$(dirname "$0")" && pwd)
"$here/../common/gobuild.sh" "$here/hashiraftload.go" /tmp/peers/bin/hashiraftload || exit 1
exec node "$here/run.mjs" "$@"
