/** Lets a worker thread recreate the transport factory that `lanes` returned. */
import type { Port, ProcessContext } from '../ports/port.ts';
import { portFromSpec, type PortSpec } from '../ports/port-spec.ts';
import type { Lane, Transport } from '../ports/transport.ts';
import { lanes, type LanesTransport } from './lanes.ts';

export function remoteLanes(
  specs: Readonly<Record<Lane, PortSpec>>,
): Port<LanesTransport, ProcessContext> {
  return lanes({
    votes: portFromSpec<Transport, ProcessContext>(specs.votes),
    bulk: portFromSpec<Transport, ProcessContext>(specs.bulk),
  });
}
