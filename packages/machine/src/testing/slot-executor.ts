/**
 * Executes slots on one instance of a machine, for `testMachine`. It makes the calls that a replica
 * makes, in the same order, but needs no log, clock or peers.
 */
import { InvalidOptionError, RslError, type SessionId, type Slot } from '@rsl/core';
import { TimerMonitor } from '@rsl/core/internal';
import type { Machine } from '../define-machine.ts';
import { RunningMachine } from '../running-machine.ts';
import type { TestMachineOptions } from './api.ts';

export interface SlotContent {
  readonly command?: Uint8Array;
  /** The session that sent `command`. */
  readonly session?: SessionId | undefined;
  readonly endedSession?: SessionId;
  /** Set if the slot resets the time. */
  readonly previousTimeMs?: number;
}

/** The outcome of a slot's command. `error` takes the place of `bytes`. */
interface SlotResult {
  readonly bytes: Uint8Array;
  readonly error?: RslError | undefined;
}

const emptyBytes = new Uint8Array(0);
const timerSlotsMax = 100_000;

export class SlotExecutor {
  readonly machine: RunningMachine;
  readonly #timers: TimerMonitor;
  /** The first mistake that was found in the machine. No slot executes after it. */
  #failure: { readonly error: unknown } | undefined;
  /** The last executed slot. */
  slot: Slot = 0;
  timeMs: number;

  constructor(definition: Machine, options: TestMachineOptions, timeMs: number) {
    const machine = definition.create({ checks: options.checks ?? true });
    if (!(machine instanceof RunningMachine)) {
      const advice = 'import testMachine and defineMachine from the same package';
      throw new InvalidOptionError('machine', `is from another copy of @rsl/machine; ${advice}`);
    }
    this.machine = machine;
    this.timeMs = timeMs;
    this.#timers = new TimerMonitor(machine);
  }

  throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  execute(content: SlotContent): SlotResult {
    const result = this.#guard(() => this.#execute(content));
    this.#timers.reset();
    return result;
  }

  /** Runs a slot at each time up to `untilMs` at which a timer is due. */
  advanceTo(untilMs: number): void {
    const timers = this.#timers;
    timers.reset();
    for (let count = 0; ; count += 1) {
      const wakeAtMs = this.#guard(() => timers.wakeAtMs) ?? Infinity;
      if (wakeAtMs > untilMs) break;
      if (timers.isStuck) throw stuckTimerError(this.machine.wakeAtMs(), this.timeMs, count);
      if (count === timerSlotsMax) throw tooManyTimersError(untilMs - this.timeMs);
      const previousTimeMs = this.timeMs;
      this.timeMs = Math.max(previousTimeMs, wakeAtMs);
      const execute = (): void => void this.#execute({});
      this.#guard(() => timers.observeEmptySlot(previousTimeMs, this.timeMs, execute));
    }
    this.timeMs = untilMs;
  }

  /** Calls the machine. An exception would stop a replica, so it is remembered as the failure. */
  #guard<T>(run: () => T): T {
    let result: T | undefined;
    try {
      result = run();
    } catch (error) {
      this.#failure ??= { error };
    }
    this.throwIfFailed();
    return result as T;
  }

  #execute({ command, endedSession, previousTimeMs, session }: SlotContent): SlotResult {
    const { machine, timeMs } = this;
    const slot = (this.slot += 1);
    const position = { slot, version: machine.version, history: `test/${slot}` };
    const context = { ...position, timeMs, live: true, requestSnapshot() {} };
    const bytes = command ?? emptyBytes;
    const commands = { bytes, start: () => 0, end: () => bytes.length, session: () => session };
    let result: SlotResult = { bytes: emptyBytes };
    if (previousTimeMs !== undefined) machine.timeReset(previousTimeMs, context);
    machine.execute(
      { ...context, ...commands, count: command === undefined ? 0 : 1 },
      {
        isWanted: () => true,
        push: (pushed, error) => void (result = { bytes: new Uint8Array(pushed), error }),
        recordError() {},
      },
    );
    if (endedSession !== undefined) machine.sessionEnded(endedSession, context);
    machine.endSlot(context);
    machine.wakeAtMs(); // A leader calls it after every slot, and stops if it throws.
    return result;
  }
}

const stuckTimerError = (wakeAtMs: unknown, timeMs: number, slots: number): RslError =>
  new RslError(
    'RSL_INVALID_MACHINE',
    `a timer is stuck: after ${slots} slots, wakeAtMs returns ${String(wakeAtMs)}, which is ` +
      `still due at the time ${timeMs}. Return Unix milliseconds, and make beginSlot remove or ` +
      'postpone what is due, or define `backlog` if the machine does make progress',
  );

const tooManyTimersError = (remainingMs: number): RslError =>
  new RslError(
    'RSL_INVALID_MACHINE',
    `timers have caused ${timerSlotsMax} slots in one call of advanceTime, and ${remainingMs} ms ` +
      'remain. If the machine is meant to wake that often, advance the time in smaller steps',
  );
