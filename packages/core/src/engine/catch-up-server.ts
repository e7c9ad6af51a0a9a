/**
 * Answers the `learn-request` messages of lagging replicas with decided values from the log. A
 * replica also sends such requests to itself, to read slots that it has logged but not executed.
 */
import { RslError } from '../errors/errors.ts';
import type { Effect } from '../paxos/effect.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import type { Slot } from '../paxos/slot.ts';
import type { StoredValue } from '../ports/log-store.ts';
import type { EngineContext } from './engine-context.ts';

type ServeEffect = Extract<Effect, { kind: 'serve' }>;

/** How long to wait before trying again to read a slot that was unreadable. */
const rereadDelayMs = 5_000;

export class CatchUpServer {
  readonly #deps: EngineContext;
  /** Replicas for which a log read is in progress. Further requests from them are dropped. */
  readonly #replicasBeingServed = new Set<ReplicaId>();
  /** The slots that could not be read recently, and when. */
  readonly #unreadableSinceMs = new Map<Slot, number>();

  constructor(deps: EngineContext) {
    this.#deps = deps;
  }

  /**
   * Reads the requested slots and sends the reply. Call it only once the decided values are
   * durable. Until then, the log could return an older vote for a different value.
   */
  serve(effect: ServeEffect): void {
    const { to, fromSlot, decidedThrough } = effect;
    if (this.#replicasBeingServed.has(to)) return;
    this.#replicasBeingServed.add(to);
    this.#readIntactPrefix(effect).then(
      (stored) => {
        this.#replicasBeingServed.delete(to);
        const values = stored?.map(({ value }) => value) ?? [];
        // If `fromSlot` is unreadable, report that the log starts after it, so that the requester
        // can use a snapshot instead.
        const firstSlot = stored === undefined ? fromSlot + 1 : effect.firstSlot;
        const reply = { fromSlot, values, firstSlot, decidedThrough };
        this.#deps.outbound.deliver({ to, message: { kind: 'learn-reply', ...reply } });
      },
      // The read rejects if the slots were just truncated. Send no reply; another replica may still
      // have them.
      (error: unknown) => {
        this.#replicasBeingServed.delete(to);
        this.#onFailure(fromSlot, error);
      },
    );
  }

  /**
   * Returns readable values starting at `fromSlot`, or undefined if `fromSlot` itself is
   * unreadable. Halves the range after each failed read.
   */
  async #readIntactPrefix(effect: ServeEffect): Promise<readonly StoredValue[] | undefined> {
    const { fromSlot, bytesMax } = effect;
    const { clock, log, metrics } = this.#deps;
    for (const [slot, atMs] of this.#unreadableSinceMs)
      if (clock.nowMs() - atMs >= rereadDelayMs) this.#unreadableSinceMs.delete(slot);
    if (this.#unreadableSinceMs.has(fromSlot)) return undefined;
    for (let { through } = effect; ; through = Math.floor((fromSlot + through) / 2)) {
      try {
        const measuredLog = metrics.measureReads(log);
        return await measuredLog.read(fromSlot, through, bytesMax);
      } catch (error) {
        if (error instanceof RslError && error.code === 'RSL_LOG_TRUNCATED') throw error;
        if (through > fromSlot) continue;
        this.#unreadableSinceMs.set(fromSlot, clock.nowMs());
        this.#onFailure(fromSlot, error);
        return undefined;
      }
    }
  }

  #onFailure(slot: Slot, error: unknown): void {
    this.#deps.counters.increment('catchUpReadsFailed');
    this.#deps.logger.warn({ slot, err: error }, 'failed to read the log for a peer');
  }
}
