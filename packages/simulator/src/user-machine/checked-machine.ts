/**
 * Wraps the user's state machine on one simulated replica, and passes every call through a
 * `MachineChecker`. A *step* is one batch of commands, one call of a hook, or one switch of
 * releases. A *finding* is a failed check.
 */
import {
  type Alarm,
  type Backlogs,
  type Batch,
  type BatchResults,
  type Releases,
  type RslError,
  type SessionId,
  type Slot,
  type SlotContext,
  type StateMachine,
  type StoredPosition,
} from '@rsl/core';
import type { Machine, MachineInstance } from '@rsl/machine';
import { wrapReleases } from '../recording-state-machine.ts';
import { Finding, showError } from './failure.ts';
import {
  type MachineChecker,
  openEmptyStore,
  type StepRecord,
  type InstanceUnderTest,
} from './machine-checker.ts';
import { chunksOf, SavedState, snapshotFailureFinding } from './saved-state.ts';
import { contextOf, type Result, type Step, stepOfBatch, stepOfSwitch } from './step.ts';

export class CheckedMachine implements StateMachine, InstanceUnderTest {
  readonly instance: MachineInstance;
  readonly replica: number;
  readonly version: number;
  readonly codec: MachineInstance['codec'];
  readonly releases: Releases;
  /** Defined only for a state on disk, so that the replica opens its store. */
  declare readonly open?: () => Promise<StoredPosition>;
  readonly #checker: MachineChecker;
  readonly #onFinding: (finding: unknown) => void;
  isRestored = false;
  /** The release that executes the slots. */
  release: string | undefined;
  #slot: Slot = 0;
  #stepsInSlot = 0;
  /** Set from the load of a snapshot until the replica names the snapshot's release. */
  #loadedSlot: Slot | undefined;
  /** The step that led to the current state. Unknown right after a restore. */
  #lastStep: StepRecord | undefined;

  constructor(
    checker: MachineChecker,
    { machine, replica }: { readonly machine: Machine | undefined; readonly replica: number },
    onFinding: (finding: unknown) => void,
  ) {
    this.instance = checker.createInstance(machine);
    this.replica = replica;
    this.version = this.instance.version ?? 1;
    this.codec = this.instance.codec;
    this.releases = wrapReleases(this.instance.releases, {
      activate: (id) => this.#activate(id),
      switchTo: (id, slot) => this.#switchTo(id, slot),
    });
    this.#checker = checker;
    this.#onFinding = onFinding;
    if (this.instance.open !== undefined) this.open = () => this.#open();
  }

  get isUpToDate(): boolean {
    return this.release !== undefined && this.release !== 'previous';
  }

  /** The context of the last step. Undefined right after a restore. */
  get context(): Step['context'] | undefined {
    return this.#lastStep?.step.context;
  }

  #activate(id: string | undefined): void {
    this.instance.releases.activate((this.release = id));
    if (this.#loadedSlot === undefined) return;
    this.#slot = this.#loadedSlot;
    this.#loadedSlot = undefined;
    this.#reportErrors(() => this.#checker.checkRestoredInvariant(this));
    this.#slot = 0;
  }

  #switchTo(id: string, slot: SlotContext): string | undefined {
    const [failure] = this.#runAndCheckStep(stepOfSwitch(id, contextOf(slot)));
    if (failure === undefined) this.release = id;
    return failure?.errorCode;
  }

  async #open(): Promise<StoredPosition> {
    try {
      return await openEmptyStore(this.instance);
    } catch (finding) {
      this.#onFinding(finding);
      throw finding;
    }
  }

  execute(batch: Batch, results: BatchResults): void {
    for (const { bytes, errorCode } of this.#runAndCheckStep(stepOfBatch(batch))) {
      if (errorCode !== undefined) results.recordError(errorCode);
      results.push(bytes);
    }
  }

  sessionEnded(session: SessionId, slot: SlotContext): void {
    this.#runHook('sessionEnded', slot, (machine, context) =>
      machine.sessionEnded?.(session, context),
    );
  }

  endSlot(slot: SlotContext): void {
    this.#runHook('endSlot', slot, (machine, context) => machine.endSlot?.(context));
  }

  timeReset(previousTimeMs: number, slot: SlotContext): void {
    this.#runHook('timeReset', slot, (machine, context) =>
      machine.timeReset?.(previousTimeMs, context),
    );
  }

  slotSkipped(
    endedSessions: readonly SessionId[],
    slot: SlotContext,
    commands?: readonly Uint8Array[],
  ): void {
    this.#runHook('slotSkipped', slot, (machine, context) =>
      machine.slotSkipped?.(endedSessions, context, commands),
    );
  }

  #runHook(
    hook: NonNullable<Step['hook']>,
    slot: SlotContext,
    call: (machine: MachineInstance, context: SlotContext) => void,
  ): void {
    const context = contextOf(slot);
    const run: Step['run'] = (machine) => call(machine, context);
    this.#runAndCheckStep({ context, commands: [], hook, run });
  }

  #runAndCheckStep(step: Step): Result[] {
    const { slot } = step.context;
    this.#stepsInSlot = slot === this.#slot ? this.#stepsInSlot + 1 : 1;
    this.#slot = slot;
    const key = `${slot} ${this.#stepsInSlot}`;
    const [record, results] = this.#reportErrors(() =>
      this.#checker.runAndCheckStep(this, key, step),
    );
    this.#lastStep = record;
    return results;
  }

  get hasDueWork(): boolean | undefined {
    return this.instance.hasDueWork;
  }

  wakeAtMs(): number | undefined {
    return this.instance.wakeAtMs?.();
  }

  backlogs(): Backlogs {
    return this.instance.backlogs?.() as Backlogs;
  }

  get alarms(): readonly Alarm[] {
    return this.instance.alarms as readonly Alarm[];
  }

  sessionRefusal(): RslError | undefined {
    return this.instance.sessionRefusal?.();
  }

  /** Saves the state. Checks that commands executed during the save do not affect the snapshot. */
  *save(): Iterable<Uint8Array> {
    const slot = this.#slot;
    const expected = this.#reportErrors(() =>
      this.#lastStep === undefined
        ? SavedState.of(this.instance)
        : this.#checker.saveAndCompareState(this, this.#lastStep),
    );
    const saved = new SavedState();
    try {
      for (const chunk of chunksOf(this.instance)) {
        saved.add(new Uint8Array(chunk));
        yield chunk;
      }
    } catch (cause) {
      this.#onFinding(snapshotFailureFinding(cause));
      throw cause;
    }
    this.#reportErrors(() => {
      if (saved.equals(expected)) return;
      const difference = expected.describeDifference(saved, ['in the state', 'in the snapshot']);
      const message = `The snapshot of slot ${slot} is not the state at that slot: ${difference}.`;
      throw new Finding('snapshot', message);
    });
  }

  async load(chunks: AsyncIterable<Uint8Array>, version: number): Promise<void> {
    // Read all chunks first, so that an injected disk fault is not blamed on the machine's `load`.
    const received: Uint8Array[] = [];
    for await (const chunk of chunks) received.push(new Uint8Array(chunk));
    const loaded = new SavedState();
    for (const chunk of received) loaded.add(chunk);
    const failure = await this.instance.load(toAsync(received), version).catch((cause: unknown) => {
      const message = `Restoring the state from a snapshot threw ${showError(cause)}`;
      return new Finding('snapshot', message, { cause });
    });
    this.isRestored = true;
    this.#lastStep = undefined;
    // If the check below fails, report the last slot after which a replica had this state.
    this.#slot = this.#loadedSlot = this.#checker.slotOf(loaded) ?? 0;
    this.#reportErrors(() => {
      if (failure !== undefined) throw failure;
      this.#checker.checkRestore(this, loaded);
    });
    this.#slot = 0;
  }

  /**
   * Calls `run`. If it throws, reports the error to the simulation before the replica can handle
   * it. Then rethrows the error to stop the replica.
   */
  #reportErrors<T>(run: () => T): T {
    try {
      return run();
    } catch (error) {
      if (error instanceof Finding && this.#slot > 0) error.slot = this.#slot;
      this.#onFinding(error);
      throw error;
    }
  }
}

export async function* toAsync(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}
