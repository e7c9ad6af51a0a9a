/**
 * Reads decided values from the log for replicas that are far behind. The reader may be this
 * replica itself, when it has replaced its lost state with a snapshot and must replay its log.
 */
import type { Effect } from '../paxos/effect.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { EngineContext } from './engine-context.ts';

type CatchUpContext = Pick<EngineContext, 'counters' | 'deliver' | 'log' | 'logger'>;
type ServeEffect = Extract<Effect, { kind: 'serve' }>;

export class CatchUpServer {
  readonly #context: CatchUpContext;
  /** Replicas with a read in progress. Their further requests are dropped; they will retry. */
  readonly #busy = new Set<ReplicaId>();

  constructor(context: CatchUpContext) {
    this.#context = context;
  }

  /** The slots' decided values must be durable by now, or the log could return an older vote. */
  serve({ to, fromSlot, through, bytesMax, firstSlot, decidedThrough }: ServeEffect): void {
    if (this.#busy.has(to)) return;
    this.#busy.add(to);
    const context = this.#context;
    context.log.read(fromSlot, through, bytesMax).then(
      (stored) => {
        this.#busy.delete(to);
        const values = stored.map(({ value }) => value);
        context.deliver(to, { kind: 'learn-reply', fromSlot, values, firstSlot, decidedThrough });
      },
      // The slots are corrupt or were just truncated. Another replica may still have them.
      (error: unknown) => {
        this.#busy.delete(to);
        context.counters.increment('catchUpReadsFailed');
        context.logger.warn({ err: error }, 'failed to read the log for a peer');
      },
    );
  }
}
