/** Recreates the transport factory that `lanes` returns on a worker thread; see `Port.remote`. */
import type { Port, ProcessContext } from '../ports/port.ts';
import { remotePort, type RemotePortSpec } from '../ports/remote-port.ts';
import type { Lane, Transport } from '../ports/transport.ts';
import { lanes, type LanesTransport } from './lanes.ts';

export function remoteLanes(
  specs: Readonly<Record<Lane, RemotePortSpec>>,
): Port<LanesTransport, ProcessContext> {
  return lanes({
    votes: remotePort<Transport, ProcessContext>(specs.votes),
    bulk: remotePort<Transport, ProcessContext>(specs.bulk),
  });
}
