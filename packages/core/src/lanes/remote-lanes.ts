/** Recreates, on a worker thread, a `lanes` transport: one transport for votes, one for bulk. */
import type { Factory, ProcessContext } from '../ports/factory.ts';
import { factoryFromSpec, type FactorySpec } from '../ports/factory-spec.ts';
import type { Lane, Transport } from '../ports/transport.ts';
import { lanes, type LanesTransport } from './lanes.ts';

export function remoteLanes(
  specs: Readonly<Record<Lane, FactorySpec>>,
): Factory<LanesTransport, ProcessContext> {
  return lanes({
    votes: factoryFromSpec<Transport, ProcessContext>(specs.votes),
    bulk: factoryFromSpec<Transport, ProcessContext>(specs.bulk),
  });
}
