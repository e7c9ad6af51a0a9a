/** Combines two transports into one, so that votes never queue behind bulk data. */
import { checkNoDuplicateCore, coreModuleUrl } from '../errors/duplicate-core.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import type { Clock } from '../ports/clock.ts';
import type { Factory, ProcessContext } from '../ports/factory.ts';
import type { Endpoint, LocalIdentity, Transport, TransportEvents } from '../ports/transport.ts';
import { LanesEndpoint } from './lanes-endpoint.ts';
import { checkOptionNames } from '../options/suggest.ts';
import { resolveWorkerModule } from '../system/worker-entry.ts';

/** The transport for each lane (class of traffic). The two must be independent of each other. */
export interface LanesOptions<Votes extends Transport, Bulk extends Transport> {
  /** Carries votes, heartbeats and other small, latency-sensitive messages. */
  readonly votes: Factory<Votes, ProcessContext>;
  /** Carries proposals, catch-up data and snapshots. */
  readonly bulk: Factory<Bulk, ProcessContext>;
}

/** The combined transport that `lanes` opens. */
export interface LanesTransport<
  Votes extends Transport = Transport,
  Bulk extends Transport = Transport,
> extends Transport {
  /** The address of the `votes` transport. Peers also need the address of the `bulk` transport. */
  readonly address: string;
  /** `votes` and `bulk` are exposed for diagnostics. Closing this transport closes both. */
  readonly votes: Votes;
  readonly bulk: Bulk;
}

const workerModuleUrl = resolveWorkerModule('./remote-lanes.js', import.meta.url);

/**
 * Sends votes over one transport and bulk data over another.
 *
 * A peer is reported up as soon as both transports reach it. If one transport has connected and the
 * other has not after one second, the peer is reported up anyway, and the connected transport
 * carries all traffic. This lets a group switch transports one replica at a time.
 *
 * When the second transport connects, it takes over its share of the traffic, which may reorder
 * frames. If a transport in use fails, the peer is reported down, and then up again by the same
 * rules. If either transport fails to open, neither is left open.
 */
export function lanes<Votes extends Transport, Bulk extends Transport>(
  lanesOptions: LanesOptions<Votes, Bulk>,
): Factory<LanesTransport<Votes, Bulk>, ProcessContext> {
  checkOptionNames(lanesOptions, { votes: true, bulk: true });
  const { votes, bulk } = lanesOptions;
  checkNoDuplicateCore({ votes, bulk });
  for (const [name, transport] of Object.entries({ votes, bulk }))
    if (typeof transport?.open !== 'function') throw new InvalidOptionError(name, 'is required');
  const factory: Factory<LanesTransport<Votes, Bulk>, ProcessContext> = {
    coreModuleUrl,
    open: async (context) => {
      const votesTransport = await votes.open(context);
      try {
        return new CombinedTransport(votesTransport, await bulk.open(context), context.clock);
      } catch (error) {
        await votesTransport.close();
        throw error;
      }
    },
  };
  // `remote` tells a worker thread how to recreate a factory. Both transports must support that.
  if (votes.remote === undefined || bulk.remote === undefined) return factory;
  const options = { votes: votes.remote, bulk: bulk.remote };
  return { ...factory, remote: { module: workerModuleUrl.href, name: 'remoteLanes', options } };
}

class CombinedTransport<Votes extends Transport, Bulk extends Transport>
  implements LanesTransport<Votes, Bulk>
{
  readonly votes: Votes;
  readonly bulk: Bulk;
  readonly #clock: Clock;
  readonly #endpoints = new Set<LanesEndpoint>();

  constructor(votes: Votes, bulk: Bulk, clock: Clock) {
    this.votes = votes;
    this.bulk = bulk;
    this.#clock = clock;
  }

  get address(): string {
    return this.votes.address;
  }

  open(local: LocalIdentity, events: TransportEvents): Endpoint {
    const endpoint = new LanesEndpoint(local, events, this, this.#clock, (closed) => {
      this.#endpoints.delete(closed);
    });
    this.#endpoints.add(endpoint);
    return endpoint;
  }

  async close(): Promise<void> {
    // Detach the endpoints first, so that closing emits no events. Queued frames are still sent.
    for (const endpoint of this.#endpoints) endpoint.detach();
    this.#endpoints.clear();
    await Promise.all([this.votes.close(), this.bulk.close()]);
  }
}
