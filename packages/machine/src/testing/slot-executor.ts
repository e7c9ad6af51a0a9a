/**
 * Executes slots on one instance of a machine, for `testMachine`. It makes the calls that a replica
 * makes, in the same order, but needs no log, clock or peers.
 */
import {
  InvalidOptionError,
  isRslError,
  RslError,
  type SessionId,
  type Slot,
  StateMachineFailedError,
} from '@rsl/core';
import { defaultMemoryBytesMax, withInternalOptions } from '@rsl/core/internal';
import { messageOf } from '@rsl/core/protocol';
import type { Machine } from '../define-machine.ts';
import { RunningMachine } from '../execution/running-machine.ts';
import { findLimitError } from '../guards/runtime-limits.ts';
import type { WorkItem } from '../work/work-item.ts';
import type { TestMachineOptions } from './api.ts';

/** A verified backup, from which a test starts. */
export interface TestBackup {
  /** The path that the user has passed. */
  readonly location: string;
  /** The name of the group, from which the IDs of effects derive. */
  readonly group: string;
  readonly slot: Slot;
  readonly timeMs: number;
  readonly memoryBytesMax: number;
  readState(): AsyncIterable<Uint8Array>;
}

export interface SlotContent {
  readonly command?: Uint8Array;
  /** The session that sent `command`. */
  readonly session?: SessionId | undefined;
  readonly endedSession?: SessionId;
  readonly isFirst?: boolean;
  /** If true, the slot runs no timer, even if one is due. */
  readonly isOnlySwitch?: boolean;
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
  readonly #afterSlot: () => void;
  /** The first timer or hook that the current slot has set aside. */
  #setAsideError: RslError | undefined;
  /** The first mistake that was found in the machine. No slot executes after it. */
  #failure: { readonly error: unknown } | undefined;
  /** The last executed slot. */
  slot: Slot = 0;
  timeMs: number;
  memoryBytesMax = defaultMemoryBytesMax;

  constructor(
    definition: Machine,
    options: TestMachineOptions,
    timeMs: number,
    afterSlot: () => void,
  ) {
    const { store } = options;
    const machine = definition.create(
      withInternalOptions({ comparesWholeSaves: true, ...(store && { store }) }),
    );
    if (!(machine instanceof RunningMachine)) {
      const advice = 'import testMachine and defineMachine from the same package';
      throw new InvalidOptionError('machine', `is from another copy of @rsl/machine; ${advice}`);
    }
    this.machine = machine;
    this.timeMs = timeMs;
    this.#afterSlot = afterSlot;
    machine.work.listener = {
      onEffectAdded() {},
      onLoaded() {},
      onFailed: (item, cause) => {
        this.#setAsideError ??= setAsideError(item, cause);
      },
    };
  }

  throwIfFailed(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** Executes the slot in which a new group switches to the machine's release. */
  start(): void {
    this.#guard({ isFirst: true });
  }

  /** Loads `backup`, and switches to the machine's release, as a restored group does. */
  async startFrom(backup: TestBackup): Promise<void> {
    // The load would overwrite what may be the only copy of that state.
    if (this.slot > 0) throw storeHasDataError(this.slot);
    await this.machine.load(backup.readState()).catch((cause: unknown) => {
      throw isRslError(cause, 'RSL_INCOMPATIBLE') ? cause : loadError(backup, cause);
    });
    this.slot = backup.slot;
    this.timeMs = backup.timeMs;
    // A snapshot that no group has saved has no limit yet.
    if (backup.memoryBytesMax < Number.MAX_SAFE_INTEGER)
      this.memoryBytesMax = backup.memoryBytesMax;
    this.machine.releases.activate(undefined); // Unknown code has written the state.
    this.#guard({ isFirst: true, isOnlySwitch: true });
  }

  execute(content: SlotContent): SlotResult {
    if (content.previousTimeMs === undefined) this.advanceTo(this.timeMs);
    return this.#guard(content);
  }

  /** Runs a slot at each time up to `untilMs` at which a timer is due. */
  advanceTo(untilMs: number): void {
    for (let count = 0, wakeAtMs; (wakeAtMs = this.machine.wakeAtMs() ?? Infinity) <= untilMs;) {
      if (count++ === timerSlotsMax) throw tooManyTimersError(untilMs - this.timeMs);
      this.timeMs = Math.max(this.timeMs, wakeAtMs);
      this.#guard({});
    }
    this.timeMs = untilMs;
  }

  /** Executes a slot. An exception would stop a replica, so it is remembered as the failure. */
  #guard(content: SlotContent): SlotResult {
    let result: SlotResult;
    this.#setAsideError = undefined;
    try {
      result = this.#execute(content);
    } catch (thrown) {
      const error = findLimitError(thrown)
        ? new StateMachineFailedError(this.slot, thrown)
        : thrown;
      this.#failure ??= { error };
      throw error;
    }
    this.#afterSlot();
    if (this.#setAsideError !== undefined) throw this.#setAsideError;
    return result;
  }

  #execute(content: SlotContent): SlotResult {
    const { command, endedSession, isFirst, isOnlySwitch, previousTimeMs, session } = content;
    const { machine, memoryBytesMax, timeMs } = this;
    const slot = (this.slot += 1);
    const bytes = command ?? emptyBytes;
    // The context and the commands are one literal, because spreading them would be slow.
    const context = {
      slot,
      version: machine.version,
      history: `test/${slot}`,
      timeMs,
      memoryBytesMax,
      live: true,
      requestSnapshot() {},
      count: command === undefined ? 0 : 1,
      bytes,
      start: () => 0,
      end: () => bytes.length,
      session: () => session,
    };
    let result: SlotResult = { bytes: emptyBytes };
    if (previousTimeMs !== undefined) machine.timeReset(previousTimeMs, context);
    const failure = isFirst && machine.releases.switchTo(machine.releases.own, context);
    if (failure) throw new RslError('RSL_UPGRADE_FAILED', failure);
    if (!isOnlySwitch)
      machine.execute(context, {
        isWanted: () => true,
        push: (pushed, error) => {
          result = { bytes: new Uint8Array(pushed), error };
        },
        recordError() {},
      });
    if (endedSession !== undefined) machine.sessionEnded(endedSession, context);
    machine.endSlot(context);
    return result;
  }
}

const storeHasDataError = (slot: Slot): RslError =>
  new RslError(
    'RSL_WRONG_STATE',
    `the store has a state of slot ${slot}, which the backup would replace; pass a store that ` +
      'starts empty, such as one in a new temporary directory',
  );

const loadError = ({ location }: TestBackup, cause: unknown): RslError =>
  new RslError(
    'RSL_LOAD_FAILED',
    `this machine cannot load ${location}: ${messageOf(cause)}. Pass a backup of a group that ` +
      'runs this machine, or an earlier release of it',
    { cause },
  );

const setAsideError = ({ kind, name }: WorkItem, cause: unknown): RslError =>
  new RslError(
    'RSL_STATE_MACHINE_FAILED',
    `the ${kind === 'timer' ? 'timer' : 'hook'} ${name} threw, and is set aside: ` +
      messageOf(cause),
    { cause },
  );

const tooManyTimersError = (remainingMs: number): RslError =>
  new RslError(
    'RSL_INVALID_MACHINE',
    `timers have caused ${timerSlotsMax} slots in one call, and ${remainingMs} ms remain. ` +
      'Either a timer keeps scheduling itself without a delay, or the time needs smaller steps',
  );
