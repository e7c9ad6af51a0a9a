/**
 * Applies a slot's quotas of *due work* (the handlers that no caller has sent, such as timers), and
 * times that work. Only the quotas decide what runs. The times are this replica's own, and affect
 * only the quotas that it writes into later slots as the leader.
 */
import type { DueCost } from '../boundary.ts';
import { keyOfName, quotaAt, quotaMax } from '../codec/due-quotas.ts';
import type { Clock } from '../ports/clock.ts';
import type { DueWorkMeter, DueWorkQuotas } from '../ports/state-machine.ts';
import { CommandCosts } from '../proposals/command-costs.ts';

/** With more names than this, all are forgotten. Each takes 6 bytes in every slot. */
const namesMax = 256;
/** A burst ends if no work is due within this time. */
const burstGapMs = 100;
/** A name's burst also ends if other work has run for this long without it. */
const absenceMs = 250;
/** Work that may take this long is announced, so that all replicas run it at the same time. */
const slowMs = 10;
/** A slot's capacity, of which each handler takes a whole number of units. */
const slotUnits = 2 ** 30;

interface Name extends DueCost {
  readonly kind: number;
  callMs: number;
  burstQuota: number;
  /** The replicated time of the last slot that has run it. */
  ranAtMs: number;
  /** Its handlers in the current slot, and the time that they have taken. */
  calls: number;
  tookMs: number;
}

export class DueWork {
  readonly #clock: Pick<Clock, 'nowMs'> | undefined;
  readonly #warn: (() => void) | undefined;
  readonly #names = new Map<string, Name>();
  #estimates = new CommandCosts();
  #hasBurst = false;
  /** Of each name that has run on this replica. */
  costs: Name[] = [];

  /** `warn` is `Batch.warnOfSlowExecution`. An offline replay passes neither argument. */
  constructor(clock?: Pick<Clock, 'nowMs'>, warn?: () => void) {
    this.#warn = warn;
    this.#clock = clock;
  }

  /** `bytes` is a batch whose quotas begin at `start`. */
  quotasOf(bytes: Uint8Array, start: number): DueWorkQuotas {
    return { createMeter: () => this.#createMeter(bytes, start) };
  }

  #createMeter(bytes: Uint8Array, start: number): DueWorkMeter {
    let usedUnits = 0;
    let running: Name | undefined;
    let startMs = 0;
    let hasWarned = false;
    return {
      tryStart: (text) => {
        const name = this.#names.get(text);
        const quota = quotaAt(bytes, start, name?.key ?? keyOfName(text));
        if (quota === 0 || usedUnits >= slotUnits) return false;
        usedUnits += Math.ceil(slotUnits / quota);
        running = name ?? this.#addName(text);
        if (!hasWarned && quota * running.callMs >= slowMs) {
          hasWarned = true;
          this.#warn?.();
        }
        startMs = this.#clock?.nowMs() ?? 0;
        return true;
      },
      end: () => {
        if (running === undefined) return;
        running.calls += 1;
        running.tookMs += (this.#clock?.nowMs() ?? 0) - startMs;
        running = undefined;
        this.#hasBurst = true;
      },
    };
  }

  #addName(text: string): Name {
    if (this.#names.size === namesMax) {
      this.#names.clear();
      this.#estimates = new CommandCosts();
      this.costs = [];
    }
    const counts = { callMs: Infinity, burstQuota: 0, ranAtMs: 0, calls: 0, tookMs: 0 };
    const name = { key: keyOfName(text), kind: this.#names.size, ...counts };
    this.#names.set(text, name);
    this.costs.push(name);
    return name;
  }

  /** Call after each slot that has quotas. */
  onExecuted(timeMs: number, timers: { readonly wakeAtMs: number | undefined }): void {
    if (!this.#hasBurst) return;
    this.#hasBurst = (timers.wakeAtMs ?? Infinity) <= timeMs + burstGapMs;
    for (const name of this.costs) {
      if (name.calls > 0) this.#learn(name, timeMs);
      if (!this.#hasBurst || timeMs - name.ranAtMs > absenceMs) name.burstQuota = 0;
    }
  }

  #learn(name: Name, timeMs: number): void {
    const { burstQuota, calls, kind, tookMs } = name;
    this.#estimates.learnCalls(kind, calls, tookMs);
    // The estimate takes several slots to follow a handler that has become slow.
    name.callMs = Math.max(this.#estimates.callMsOf(kind), tookMs / calls);
    name.burstQuota = Math.min(quotaMax, Math.max(2 * calls, burstQuota >> 1));
    name.ranAtMs = timeMs;
    name.calls = name.tookMs = 0;
  }
}
