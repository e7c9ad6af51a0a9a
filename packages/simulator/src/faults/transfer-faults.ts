/** Moves leadership by `transferLeadership`, by `campaign`, and by closing a replica. */
import { RslError } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import type { CheckerSet } from '../checkers/checker-set.ts';
import { callDeadlineMs } from '../client-turn.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { FaultContext } from './fault-context.ts';

const expectedErrorCodes: ReadonlySet<string> = new Set(['RSL_TRANSFER_FAILED', 'RSL_CLOSED']);
/** The longest time that a closing replica may wait for a successor. */
const closeMsMax = 1_000;

export class TransferFaults {
  readonly #context: FaultContext;
  readonly #checkers: CheckerSet;
  readonly #random: SeededRandom;
  /** The number of successful calls to `transferLeadership` and `campaign`. */
  completedCount = 0;

  constructor(context: FaultContext, checkers: CheckerSet, random: SeededRandom) {
    this.#context = context;
    this.#checkers = checkers;
    this.#random = random;
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (context.shouldInject('leadershipTransfer', random)) {
      // Sometimes make two calls at once, to test competing transfers.
      for (let calls = random.pick([1, 1, 2]); calls > 0; calls -= 1)
        this.#transfer(random.pick(context.processes));
    }
    if (context.shouldInject('gracefulRestart', random)) this.#close(context.pickVictim());
  }

  #transfer(caller: SimProcess): void {
    const { id, replica } = caller;
    if (replica === undefined) return;
    const random = this.#random;
    this.#context.recordFault('leadershipTransfer', id);
    const to = random.pick([undefined, id, random.pick(this.#context.allProcesses).id]);
    const timeoutMs = random.pick([20, 500, 3_000]);
    const call =
      to === id && random.chance(70)
        ? replica.campaign({ timeoutMs }).then(() => id)
        : replica.transferLeadership(to, { timeoutMs });
    const stopWatching = this.#watchForHang(caller, `a transfer to ${to}`, timeoutMs);
    const onLeader = (leader: number): void => {
      check(to === undefined || leader === to, () => `a transfer to ${to} resolved with ${leader}`);
      // `hasEverLed` detects leaders by their heartbeats. The caller is exempt, because it sends no
      // heartbeats if it is the only member.
      const hasLed = leader === id || this.#checkers.hasEverLed(leader);
      check(hasLed, () => `a transfer resolved with ${leader}, which has never led`);
      this.completedCount += 1;
    };
    const onError = (error: unknown): void => {
      const isExpected = error instanceof RslError && expectedErrorCodes.has(error.code);
      check(isExpected, () => `a transfer to ${to} failed with ${String(error)}`);
    };
    const settle = (run: () => void): void => {
      stopWatching();
      this.#checkers.runGuarded(run);
    };
    call.then(
      (leader) => settle(() => onLeader(leader)),
      (error: unknown) => settle(() => onError(error)),
    );
  }

  #close(victim: SimProcess): void {
    if (victim.replica === undefined) return;
    this.#context.recordFault('gracefulRestart', victim.id);
    const stopWatching = this.#watchForHang(victim, 'a graceful close', closeMsMax);
    void victim.close({ transfer: true }).then(stopWatching);
  }

  /**
   * Registers a call so that the checkers detect a hang. Returns a function that unregisters it.
   */
  #watchForHang(process: SimProcess, description: string, timeoutMs: number): () => void {
    const { calls } = this.#checkers;
    const deadlineMs = this.#context.world.nowMs + callDeadlineMs(timeoutMs);
    const call = calls.begin({ description, deadlineMs });
    const end = (): void => {
      calls.end(call);
      process.exitListeners.delete(end);
    };
    process.exitListeners.add(end);
    return end;
  }
}
