#!/bin/bash
# soft-roce.sh COMMAND [ARG...] - runs a command in a temporary virtual machine
# (run-in-vm.sh) with a Soft-RoCE RDMA device, rxe0. With VM_NET, the device is on
# eth0 and can reach other machines. Otherwise it is on a dummy interface with the
# address 10.9.0.1 and can only reach itself.
# Its performance is not representative of real hardware.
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
# Load crc32_generic first, because adding the device fails without it.
VM_MODULES="crc32_generic rdma_rxe rdma_ucm dummy${VM_MODULES:+ $VM_MODULES}" \
  exec "$here/run-in-vm.sh" bash -c "$set_up" soft-roce "$@"
