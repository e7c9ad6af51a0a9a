/** Lets a worker thread recreate the transport factory that `lanes` returned. */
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
