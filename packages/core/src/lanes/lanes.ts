import type { Clock } from '../ports/clock.ts';
import type { Port, ProcessContext } from '../ports/port.ts';
import type { Endpoint, LocalIdentity, Transport, TransportEvents } from '../ports/transport.ts';
import { LanesEndpoint } from './lanes-endpoint.ts';

/** Which transport carries what; neither may be a part of the other. */
export interface LanesOptions<Votes extends Transport, Bulk extends Transport> {
  /** Votes, heartbeats, and whatever else is small and urgent. */
  readonly votes: Port<Votes, ProcessContext>;
  /** What carries commands: proposals, what is learned later, snapshots. */
  readonly bulk: Port<Bulk, ProcessContext>;
}

/** Two transports as one. */
export interface LanesTransport<
  Votes extends Transport = Transport,
  Bulk extends Transport = Transport,
> extends Transport {
  /** That of `votes`; peers need the address of `bulk` too. */
  readonly address: string;
  /** For what each tells of itself, as `counters()` of TCP. They are closed together. */
  readonly votes: Votes;
  readonly bulk: Bulk;
}

const remoteFile = new URL(
  import.meta.url.endsWith('.ts') ? './remote-lanes.ts' : './remote-lanes.js',
  import.meta.url,
);

/**
 * Makes one transport of two: votes go over one of them, what carries commands over the other. A
 * peer is up once both reach it. One that only one of them reaches for a second is up as well, and
 * that one carries both lanes until the other reaches it too: a lane may then overtake itself once.
 * So members can change their transport one after the other. When one of the two breaks, the peer
 * is down, and up again by the same rule. Opening rejects as theirs does, and leaves none open.
 */
export function lanes<Votes extends Transport, Bulk extends Transport>({
  votes,
  bulk,
}: LanesOptions<Votes, Bulk>): Port<LanesTransport<Votes, Bulk>, ProcessContext> {
  const port: Port<LanesTransport<Votes, Bulk>, ProcessContext> = {
    open: async (context) => {
      const first = await votes.open(context);
      try {
        return new TwoTransports(first, await bulk.open(context), context.clock);
      } catch (error) {
        await first.close();
        throw error;
      }
    },
  };
  if (votes.remote === undefined || bulk.remote === undefined) return port;
  const options = { votes: votes.remote, bulk: bulk.remote };
  return { ...port, remote: { module: remoteFile.href, name: 'remoteLanes', options } };
}

class TwoTransports<Votes extends Transport, Bulk extends Transport>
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

  open(local: LocalIdentity, on: TransportEvents): Endpoint {
    const endpoint = new LanesEndpoint(local, on, this, this.#clock, (closed) => {
      this.#endpoints.delete(closed);
    });
    this.#endpoints.add(endpoint);
    return endpoint;
  }

  async close(): Promise<void> {
    // Neither tells anything while the other closes; and what is queued still leaves.
    for (const endpoint of this.#endpoints) endpoint.detach();
    this.#endpoints.clear();
    await Promise.all([this.votes.close(), this.bulk.close()]);
  }
}
