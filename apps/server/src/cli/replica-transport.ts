/** Creates the transport between replicas: TCP, RDMA with a shared key, or both. */
import { readFileSync } from 'node:fs';
import { InvalidOptionError, lanes, type Factory, type ProcessContext } from '@rsl/core';
import type { Transport } from '@rsl/core/protocol';
import { rdma } from '@rsl/transport-rdma';
import { formatAddress, tcp } from '@rsl/transport-tcp';
import type { StartSettings } from './start-settings.ts';

type TransportSettings = Pick<
  StartSettings,
  'allowPlaintext' | 'listen' | 'listenRdma' | 'sharedKeyFile' | 'transport'
>;

/** Throws RSL_INVALID_OPTION if RDMA is selected and the shared key cannot be read. */
export function createTransportFactory(
  settings: TransportSettings,
): Factory<Transport, ProcessContext> {
  const { allowPlaintext, listen, listenRdma = listen, sharedKeyFile, transport } = settings;
  const overTcp = tcp({ listen: formatAddress(listen), allowPlaintext });
  if (transport === 'tcp') return overTcp;
  const overRdma = rdma({ listen: formatAddress(listenRdma), sharedKey: readKey(sharedKeyFile) });
  // With `both`, small messages such as votes use RDMA, and commands and snapshots use TCP.
  return transport === 'rdma' ? overRdma : lanes({ votes: overRdma, bulk: overTcp });
}

function readKey(file: string | undefined): string {
  if (file === undefined) {
    throw new InvalidOptionError('--shared-key-file', 'required for RDMA');
  }
  try {
    return readFileSync(file, 'utf8').trim();
  } catch (error) {
    throw new InvalidOptionError('--shared-key-file', String(error), { cause: error });
  }
}
