/** How replicas reach each other. */
import type { Port, ProcessContext } from '@rsl/core';
import type { Transport } from '@rsl/core/protocol';
import { MemoryNetwork, memoryTransport } from '@rsl/core/testing';
import { rdma } from '@rsl/transport-rdma';
import { tcp } from '@rsl/transport-tcp';
import type { Workload } from '../workload.ts';

/** Of all replicas in this process. */
const network = new MemoryNetwork();

/** `sharedKey`: what replicas prove to each other that they have, where a transport wants it. */
export function createTransport(
  listen: string,
  kind: Workload['transport'],
  sharedKey: string,
): Port<Transport, ProcessContext> {
  switch (kind) {
    case 'tcp':
      return tcp(listen);
    case 'memory':
      return memoryTransport(network, listen);
    case 'rdma':
      return rdma({ listen, sharedKey });
  }
}
