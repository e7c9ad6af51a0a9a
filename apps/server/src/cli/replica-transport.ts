/** Creates the transport between replicas (TCP, RDMA or both), and the listener for `rsl`. */
import { InvalidOptionError, lanes } from '@rsl/core';
import type { NodeOptions } from '@rsl/node';
import { rdma } from '@rsl/transport-rdma';
import { formatAddress, tcp, tcpEndpoint, tcpListener } from '@rsl/transport-tcp';
import { readOptionFile } from 'rsl/internal';
import type { ServerSecurity } from '../security/server-security.ts';
import type { StartSettings } from './start-settings.ts';

/** Throws RSL_INVALID_OPTION if RDMA is selected and the shared key cannot be read. */
export function createNetwork(
  settings: StartSettings,
  security: ServerSecurity,
): Required<Pick<NodeOptions, 'clients' | 'transport'>> {
  const { allowPlaintext, listenRdma = settings.listen, listenRsl, transport } = settings;
  const listen = formatAddress(settings.listen);
  const options = { allowPlaintext, ...(security.tls && { tls: security.tls }) };
  const limits = { connectionsMax: settings.maxConnections };
  const separate = listenRsl && formatAddress(listenRsl);
  const createListener = () =>
    security.registerForTlsReload(tcpListener(separate ?? listen, { ...options, ...limits }));
  const createEndpoint = () => {
    const endpoint = tcpEndpoint({ listen, ...options, clients: limits });
    const { reloadTls, tlsStatus } = security.registerForTlsReload(endpoint, { servesPeers: true });
    return { ...endpoint, clients: { ...endpoint.clients, reloadTls, tlsStatus } };
  };
  const createRdma = () =>
    rdma({
      listen: formatAddress(listenRdma),
      sharedKey: readKey(settings.sharedKeyFile),
      ...(settings.trafficClass !== undefined && { trafficClass: settings.trafficClass }),
    });
  if (transport === 'rdma') return { transport: createRdma(), clients: createListener() };
  const { clients, transport: bulk } =
    (separate ?? listen) === listen
      ? createEndpoint()
      : {
          transport: security.registerForTlsReload(tcp({ listen, ...options }), {
            servesPeers: true,
          }),
          clients: createListener(),
        };
  // With `both`, small messages such as votes use RDMA, and commands and snapshots use TCP.
  return { clients, transport: transport === 'tcp' ? bulk : lanes({ votes: createRdma(), bulk }) };
}

function readKey(file: string | undefined): string {
  if (file === undefined) {
    throw new InvalidOptionError('--shared-key-file', 'required for RDMA');
  }
  return readOptionFile('--shared-key-file', file).trim();
}
