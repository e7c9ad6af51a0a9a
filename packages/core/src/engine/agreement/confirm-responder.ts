/**
 * Serves the peers that wait for a slot to be confirmed. It has this replica execute and record the
 * slot without the usual delays, and then replies once.
 */
import type { ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Component } from '../component.ts';
import type { EngineContext } from '../engine-context.ts';
import type { OutcomeWriter } from '../outcome-writer.ts';
import type { Probation } from './probation.ts';

interface ConfirmResponderDeps extends EngineContext {
  readonly outcomeWriter: Pick<OutcomeWriter, 'recordedThrough' | 'recordThrough'>;
  readonly probation: Pick<Probation, 'isActive'>;
}

interface Request {
  readonly through: Slot;
  readonly untilMs: number;
}

/** A peer that still waits repeats its request. */
const requestHeartbeats = 5;

export class ConfirmResponder implements Component {
  readonly #deps: ConfirmResponderDeps;
  readonly #requests = new Map<ReplicaId, Request>();
  /** True if no peer waits. Otherwise the replica must learn of decisions at once. */
  isIdle = true;

  constructor(deps: ConfirmResponderDeps) {
    this.#deps = deps;
  }

  onRequest(from: ReplicaId, through: Slot): void {
    const { clock, outcomeWriter, quiescence, timings } = this.#deps;
    this.#requests.set(from, {
      // Keep an earlier slot, or a replica that lags under load would never reply.
      through: Math.min(through, this.#requests.get(from)?.through ?? through),
      untilMs: clock.nowMs() + requestHeartbeats * timings.heartbeatMs,
    });
    this.isIdle = false;
    outcomeWriter.recordThrough(through);
    quiescence.wake();
  }

  /** How far a reply would help. On probation, the checksums serve only for comparisons. */
  get #through(): Slot {
    const { application, outcomeWriter, probation } = this.#deps;
    const { through } = application.progress.checksums;
    return probation.isActive ? through : Math.min(through, outcomeWriter.recordedThrough);
  }

  /** Call at the end of each turn, unless `isIdle`. */
  reply(): void {
    const { application, clock, outcomeWriter, send } = this.#deps;
    const [through, nowMs] = [this.#through, clock.nowMs()];
    const { checksums } = application.progress;
    const { recordedThrough } = outcomeWriter;
    for (const [to, request] of this.#requests) {
      if (through >= request.through)
        send(to, { kind: 'confirm-reply', recordedThrough, checksums });
      if (through >= request.through || nowMs >= request.untilMs) this.#requests.delete(to);
    }
    this.isIdle = this.#requests.size === 0;
  }
}
