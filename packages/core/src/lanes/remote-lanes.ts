/**
 * Recreates a `lanes` transport on a worker thread from its two parts: the `votes` transport for
 * small messages, and the `bulk` transport for large ones.
 */
import type { Factory, ProcessContext } from '../ports/factory.ts';
import { factoryFromSpec, type FactorySpec } from '../system/factory-spec.ts';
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
