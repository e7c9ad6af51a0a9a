/** How replicas reach each other: over TCP, over RDMA with a key that all of them have, or both. */
import { readFileSync } from 'node:fs';
import {
  type Addresses,
  InvalidOptionError,
  lanes,
  type Port,
  type ProcessContext,
} from '@rsl/core';
import type { Transport } from '@rsl/core/protocol';
import { rdma } from '@rsl/transport-rdma';
import { formatAddress, tcp } from '@rsl/transport-tcp';
import type { StartSettings } from './start-settings.ts';

type TransportSettings = Pick<
  StartSettings,
  'allowPlaintext' | 'listen' | 'listenRdma' | 'sharedKeyFile' | 'transport'
>;

/** RSL_INVALID_OPTION if the file of the key cannot be read, or has none. */
export function openTransport({
  allowPlaintext,
  listen,
  listenRdma = listen,
  sharedKeyFile,
  transport,
}: TransportSettings): Port<Transport, ProcessContext> {
  const overTcp = tcp({ listen: formatAddress(listen), allowPlaintext });
  if (transport === 'tcp') return overTcp;
  const overRdma = rdma({ listen: formatAddress(listenRdma), sharedKey: keyIn(sharedKeyFile) });
  return transport === 'rdma' ? overRdma : lanes({ votes: overRdma, bulk: overTcp });
}

function keyIn(file: string | undefined): string {
  if (file === undefined) {
    const why = 'is missing: with RDMA all members need the same key, in a file';
    throw new InvalidOptionError('--shared-key-file', why);
  }
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (error) {
    throw new InvalidOptionError('--shared-key-file', String(error));
  }
}

/** Where others reach a replica, as `--members` has it; empty if nobody knows. */
export function formatReplicaAddress({ rdma: overRdma, tcp: overTcp }: Addresses): string {
  return overTcp ?? (overRdma === undefined ? '' : `rdma:${overRdma}`);
}
