/** Creates the transport between replicas: TCP, RDMA with a shared key, or both. */
import { type Factory, InvalidOptionError, lanes } from '@rsl/core';
import type { ProcessContext, Transport } from '@rsl/core/protocol';
import { rdma } from '@rsl/transport-rdma';
import { formatAddress, tcp } from '@rsl/transport-tcp';
import { readOptionFile } from '../cli-common/read-secret.ts';
import type { ServerSecurity } from '../security/server-security.ts';
import type { StartSettings } from './start-settings.ts';

type TransportSettings = Pick<
  StartSettings,
  'allowPlaintext' | 'listen' | 'listenRdma' | 'sharedKeyFile' | 'transport'
>;

/** Throws RSL_INVALID_OPTION if RDMA is selected and the shared key cannot be read. */
export function createTransportFactory(
  settings: TransportSettings,
  security: ServerSecurity,
): Factory<Transport, ProcessContext> {
  const { allowPlaintext, listen, listenRdma = listen, sharedKeyFile, transport } = settings;
  const { tls } = security;
  const createTcp = (): Factory<Transport, ProcessContext> =>
    security.registerForTlsReload(
      tcp({ listen: formatAddress(listen), allowPlaintext, ...(tls && { tls }) }),
    );
  if (transport === 'tcp') return createTcp();
  const overRdma = rdma({ listen: formatAddress(listenRdma), sharedKey: readKey(sharedKeyFile) });
  // With `both`, small messages such as votes use RDMA, and commands and snapshots use TCP.
  return transport === 'rdma' ? overRdma : lanes({ votes: overRdma, bulk: createTcp() });
}

function readKey(file: string | undefined): string {
  if (file === undefined) {
    throw new InvalidOptionError('--shared-key-file', 'required for RDMA');
  }
  return readOptionFile('--shared-key-file', file).trim();
}
