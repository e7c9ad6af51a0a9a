/**
 * Serves learn-requests from the log, for replicas that are far behind. A replica that has replaced
 * its lost state with a snapshot also sends learn-requests to itself, to replay its own log.
 */
import type { Effect } from '../paxos/effect.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { EngineContext } from './engine-context.ts';

type CatchUpContext = Pick<EngineContext, 'counters' | 'deliver' | 'log' | 'logger' | 'metrics'>;
type ServeEffect = Extract<Effect, { kind: 'serve' }>;

export class CatchUpServer {
  readonly #context: CatchUpContext;
  /** Replicas with a read in progress. Their further requests are dropped, and they will retry. */
  readonly #replicasBeingServed = new Set<ReplicaId>();

  constructor(context: CatchUpContext) {
    this.#context = context;
  }

  /** Call only once the decided values are durable, or the log may return a vote they replaced. */
  serve({ to, fromSlot, through, bytesMax, firstSlot, decidedThrough }: ServeEffect): void {
    if (this.#replicasBeingServed.has(to)) return;
    this.#replicasBeingServed.add(to);
    const context = this.#context;
    const log = context.metrics.measureReads(context.log);
    log.read(fromSlot, through, bytesMax).then(
      (stored) => {
        this.#replicasBeingServed.delete(to);
        const values = stored.map(({ value }) => value);
        context.deliver(to, { kind: 'learn-reply', fromSlot, values, firstSlot, decidedThrough });
      },
      // The slots are corrupt or were just truncated. Another replica may still have them.
      (error: unknown) => {
        this.#replicasBeingServed.delete(to);
        context.counters.increment('catchUpReadsFailed');
        context.logger.warn({ err: error }, 'failed to read the log for a peer');
      },
    );
  }
}
