/** Writes the log lines about effects and timers that fail, at a limited rate for each name. */
import type { Clock, Logger } from '@rsl/core';
import { errorForLog, LogLimit } from '@rsl/core/protocol';
import { payloadOf, type WorkItem } from '../work/work-item.ts';

export class WorkLog {
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #idOf: (effect: WorkItem) => string;
  readonly #limit = new LogLimit({ intervalMs: 1_000 });

  constructor(logger: Logger, clock: Clock, idOf: (effect: WorkItem) => string) {
    this.#logger = logger;
    this.#clock = clock;
    this.#idOf = idOf;
  }

  onAttemptFailed(
    effect: WorkItem,
    fields: { attempt: number; retryInMs: number; err: unknown },
  ): void {
    this.#warn('effect-failed', effect, fields, 'a side effect failed');
  }

  onKeyFailed(effect: WorkItem, err: unknown): void {
    this.#warn('effect-key-failed', effect, { err }, "a side effect's `key` function threw");
  }

  onSoloAttempt(effect: WorkItem, attempt: number): void {
    this.#logger.warn(
      { event: 'effect-suspected', effect: effect.name, id: this.#idOf(effect), attempt },
      'running a side effect alone, because leaders have died while it ran',
    );
  }

  onUnknownEffect(effect: WorkItem): void {
    const message =
      "a pending side effect cannot run, because the leader's code lacks it; it is set aside " +
      'when the group switches to that code';
    this.#warn('effect-unknown', effect, {}, message);
  }

  onEffectSetAside(effect: WorkItem, reason: string): void {
    const fields = { event: 'effect-set-aside', effect: effect.name, id: this.#idOf(effect) };
    const message = `setting a side effect aside, because ${reason}`;
    this.#logger.error({ ...fields, setAsideId: effect.id }, message);
  }

  onTimerSetAside(timer: WorkItem, exception: unknown): void {
    const { id, name } = timer;
    if (this.#limit.tryLog(`timer ${name}`, this.#clock.nowMs()) === undefined) return;
    const err = errorForLog(exception, payloadOf(timer));
    const fields = { event: 'timer-set-aside', command: name, setAsideId: id, err };
    this.#logger.error(fields, 'a timer or sessionEnded failed, and is set aside');
  }

  #warn(event: string, effect: WorkItem, fields: object, message: string): void {
    if (this.#limit.tryLog(effect.name, this.#clock.nowMs()) === undefined) return;
    const error = 'err' in fields && { err: errorForLog(fields.err, payloadOf(effect)) };
    const id = this.#idOf(effect);
    this.#logger.warn({ event, effect: effect.name, id, ...fields, ...error }, message);
  }
}
