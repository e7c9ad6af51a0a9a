#!/bin/sh
# ZooKeeper: setData, sent to the leader. --store disk|tmpfs --payload 64 --inflight 1000 --sessions 4
# needs: apt-get install zookeeper libzookeeper-java openjdk-17-jdk-headless
here=$(cd "$(dirname "$0")" && pwd)
java=/usr/share/java
mkdir -p /tmp/peers/bin/zk
javac -cp $java/zookeeper.jar:$java/zookeeper-jute.jar -d /tmp/peers/bin/zk "$here/ZkLoad.java" || exit 1
exec node "$here/run.mjs" "$@"
