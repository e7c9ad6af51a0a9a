/**
 * Keeps a slow slot from causing an election, if a warning of it comes in time.
 *
 * Normally the leader executes a slot before its followers learn that the slot is decided. They
 * would take its silence for a failure. After a warning, the leader therefore announces the
 * decision at once, so that all replicas are busy at the same time. Each replica then reports its
 * own pause to the protocol, which gives the others time in proportion to it. The leader repeats
 * the announcement on later warnings, for the followers that finish first.
 */
import type { Input } from '../../paxos/input.ts';
import type { Protocol } from '../../paxos/protocol.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Endpoint } from '../../ports/transport.ts';
import type { Outbound } from '../outbound.ts';

const noticeIntervalMsMin = 40;

export class SlowExecution {
  readonly #clock: Clock;
  /** When the first warning since the last `takeReport` arrived. */
  #warnedAtMs: number | undefined;
  #noticeAtMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Called while the effects of a step are performed, so it must not step the protocol. */
  onWarning(protocol: Protocol, outbound: Outbound, endpoint: Endpoint | undefined): void {
    const nowMs = this.#clock.nowMs();
    if (this.#warnedAtMs !== undefined && nowMs - this.#noticeAtMs < noticeIntervalMsMin) return;
    this.#warnedAtMs ??= nowMs;
    this.#noticeAtMs = nowMs;
    const { createDecisionNotice, followers } = protocol.view;
    const notice = createDecisionNotice?.();
    if (notice !== undefined)
      for (const id of followers?.keys() ?? []) outbound.sendPaxosMessage(id, notice);
    endpoint?.flush?.();
  }

  /** Returns the input that reports the pause since a warning, if there was a warning. */
  takeReport(): Input | undefined {
    if (this.#warnedAtMs === undefined) return undefined;
    const tookMs = this.#clock.nowMs() - this.#warnedAtMs;
    this.#warnedAtMs = undefined;
    return { kind: 'slow-execution', tookMs };
  }
}
