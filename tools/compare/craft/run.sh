#!/bin/sh
# Canonical's C raft on libuv. --store disk|tmpfs --payload 64 --inflight 1000 --batch 256
# needs: apt-get install libraft-dev libuv1-dev gcc
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p /tmp/peers/bin
gcc -O2 -Wall -o /tmp/peers/bin/craftnode "$here/craftnode.c" -lraft -luv || exit 1
exec node "$here/run.mjs" "$@"
