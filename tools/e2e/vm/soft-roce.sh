#!/bin/bash
# soft-roce.sh COMMAND [ARG...] - runs a command in a throw-away virtual machine
# (run-in-vm.sh) that has an RDMA device: rxe0, which is Soft-RoCE. With VM_NET it
# is on eth0 and reaches other machines; else it is on a dummy interface with the
# address 10.9.0.1, and everything that it sends comes back to it.
# Its performance says nothing about that of hardware.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
set_up='
  set -e
  interface=eth0
  if [ ! -e /sys/class/net/eth0 ]; then
    interface=rd0
    ip link add rd0 type dummy
    ip link set rd0 mtu 4200 up
    ip addr add 10.9.0.1/24 dev rd0
  fi
  rdma link add rxe0 type rxe netdev "$interface"
  exec "$@"'
# crc32_generic first: without it the device cannot be added.
VM_MODULES="crc32_generic rdma_rxe rdma_ucm dummy${VM_MODULES:+ $VM_MODULES}" \
  exec "$here/run-in-vm.sh" bash -c "$set_up" soft-roce "$@"
