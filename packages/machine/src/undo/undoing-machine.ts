/**
 * Replays a log without some of its calls, or with other code. It executes each slot on two
 * instances of a machine: the *original*, which the replay verifies, and then the *altered* one,
 * whose state is saved.
 */
import {
  type Batch,
  type BatchResults,
  type Heap,
  InvalidOptionError,
  type Releases,
  RslError,
  type SessionId,
  type Slot,
  type SlotContext,
  type StateMachine,
} from '@rsl/core';
import { RunningMachine } from '../execution/running-machine.ts';
import { type CallDifference, idOf, type RecordedCall } from './recorded-call.ts';
import { SlotRecorder } from './slot-recorder.ts';
import { SlotRepeater } from './slot-repeater.ts';

export interface UndoOptions {
  /** The name of the option that has `callIds`, for errors. */
  readonly option: string;
  /** The calls to leave out, by their IDs in the history. */
  readonly callIds: readonly string[];
  /** Receives each of those calls, and each later one that turns out differently. */
  readonly onDifference: (difference: CallDifference) => void;
  /** True if the altered instance has corrected code. It then runs the commands that failed too. */
  readonly hasOtherCode?: boolean;
}

/** The callers were given the original's results, so those are the ones that sessions keep. */
const noResults: BatchResults = { isWanted: () => false, push() {}, recordError() {} };

export class UndoingMachine implements StateMachine {
  readonly version: number;
  readonly releases: Releases;
  readonly runtimeParts: readonly string[];
  declare readonly open?: NonNullable<StateMachine['open']>;
  /** The first slot with a call to leave out, or Infinity. A replay must start before it. */
  readonly firstSlot: Slot;
  readonly #option: string;
  readonly #original: RunningMachine;
  readonly #altered: RunningMachine;
  readonly #recorder: SlotRecorder;
  readonly #repeater: SlotRepeater;
  /** The IDs of the calls to leave out that have not come yet, by slot. */
  readonly #awaited = new Map<Slot, string[]>();

  /** Both instances must be new ones, and of the same machine unless `hasOtherCode` is set. */
  constructor(original: StateMachine, altered: StateMachine, options: UndoOptions) {
    const { callIds, hasOtherCode = false, onDifference, option } = options;
    if (!(original instanceof RunningMachine && altered instanceof RunningMachine))
      throw new InvalidOptionError(option, 'needs a machine from defineMachine');
    for (const id of callIds) {
      if (!/^[1-9]\d{0,15}\.(0|[1-9]\d*)$/.test(id))
        throw new InvalidOptionError(option, `expected an ID from \`rsl history\`, got "${id}"`);
      const slot = Number.parseInt(id, 10);
      this.#awaited.set(slot, [...(this.#awaited.get(slot) ?? []), id]);
    }
    const firstSlot = (this.firstSlot = Math.min(...this.#awaited.keys()));
    const recorder = (this.#recorder = new SlotRecorder(original, firstSlot));
    const leftOut = new Set(callIds);
    const settings = { original, recorder, firstSlot, hasOtherCode, leftOut, onDifference };
    this.#repeater = new SlotRepeater(altered, settings);
    original.calls.observer = original.work.tracer = recorder;
    altered.calls.observer = altered.calls.chooser = altered.work.tracer = this.#repeater;
    this.#option = option;
    this.#original = original;
    this.#altered = altered;
    this.version = original.version;
    this.runtimeParts = original.runtimeParts;
    this.releases = this.#joinReleases(original.releases, altered.releases);
    const { open } = original;
    if (open !== undefined) this.open = async () => (await altered.open?.(), open());
  }

  #joinReleases(original: Releases, altered: Releases): Releases {
    return {
      own: original.own,
      available: original.available,
      get slotChecksum() {
        return original.slotChecksum;
      },
      get hashesStore() {
        return original.hashesStore === true;
      },
      store: async () => {},
      check: (id) => original.check(id),
      recheck: (command) => original.recheck(command),
      describeSlotsAfter: (slot, through) => original.describeSlotsAfter(slot, through),
      activate(id) {
        original.activate(id);
        altered.activate(id);
      },
      switchTo: (id, context) => {
        const failure = original.switchTo(id, context);
        if (failure !== undefined) return failure;
        // `#checkAwaited` refuses to leave out a deploy, so it runs in any case.
        this.#repeater.tryBegin(this.#lastCall, this.#lastCall.call.args);
        const newFailure = altered.switchTo(id, context);
        if (newFailure === undefined) return undefined;
        const problem = `without the call, the deploy in slot ${context.slot} fails: ${newFailure}`;
        throw new RslError('RSL_INCOMPATIBLE', `${problem}; end the replay before that slot`);
      },
    };
  }

  get #lastCall(): RecordedCall {
    return this.#recorder.calls.at(-1) as RecordedCall;
  }

  execute(batch: Batch, results: BatchResults): void {
    this.#original.execute(batch, results);
    this.#altered.execute(batch, noResults);
  }

  sessionEnded(session: SessionId, context: SlotContext): void {
    const { calls } = this.#recorder;
    const [callCount, { nextId }] = [calls.length, this.#original.work];
    this.#original.sessionEnded(session, context);
    const before = calls[callCount]; // Undefined if the hook must wait, or the original has none.
    const hasRun = before !== undefined && before.error === undefined;
    if (!hasRun && this.#original.work.items.has(nextId)) this.#repeater.copyItem(nextId);
    else if (this.#repeater.tryBegin(before, session))
      this.#altered.sessionEnded(session, { ...context, quotas: undefined });
  }

  endSlot(context: SlotContext): void {
    this.#endCalls(context.slot);
    this.#original.endSlot(context);
    this.#altered.endSlot(context);
  }

  slotSkipped(...args: Parameters<RunningMachine['slotSkipped']>): void {
    this.#original.slotSkipped(...args);
    this.#repeater.expectOtherItems();
    this.#altered.slotSkipped(...args);
    this.#endCalls(args[1].slot);
  }

  #endCalls(slot: Slot): void {
    this.#checkAwaited(slot);
    this.#repeater.endSlot();
    this.#recorder.endSlot();
  }

  /** Fails the slot with RSL_INVALID_OPTION if an ID names no call that can be left out. */
  #checkAwaited(slot: Slot): void {
    for (const id of this.#awaited.get(slot) ?? []) {
      const found = this.#recorder.calls.find(({ call }) => idOf(call) === id);
      const problem = problemOf(id, found);
      if (problem !== undefined) throw new InvalidOptionError(this.#option, problem);
    }
    this.#awaited.delete(slot);
  }

  /** Throws RSL_INVALID_OPTION unless all of the calls have been left out. */
  checkComplete(): void {
    for (const [id] of this.#awaited.values())
      throw new InvalidOptionError(this.#option, `the replayed slots have no call ${id}`);
  }

  timeReset(previousTimeMs: number, context: SlotContext): void {
    this.#original.timeReset(previousTimeMs, context);
    this.#altered.timeReset(previousTimeMs, context);
  }

  wakeAtMs(): number | undefined {
    return this.#original.wakeAtMs();
  }

  async load(chunks: AsyncIterable<Uint8Array>, version: number): Promise<void> {
    await this.#original.load(chunks);
    const saved = this.#original.save(version);
    async function* copy(): AsyncGenerator<Uint8Array> {
      for await (const chunk of saved) yield new Uint8Array(chunk);
    }
    await this.#altered.load(copy());
  }

  save(version: number, heap?: Heap): ReturnType<StateMachine['save']> {
    this.checkComplete();
    this.#altered.work.sortItems();
    return this.#altered.save(version, heap);
  }

  async close(): Promise<void> {
    await Promise.all([this.#original.close?.(), this.#altered.close?.()]);
  }
}

function problemOf(id: string, found: RecordedCall | undefined): string | undefined {
  if (found === undefined) return `the history has no call ${id}; see \`rsl history\``;
  if (found.call.kind === 'migration')
    return `${id} is a deploy, whose code the later calls need; go back to before it instead`;
  return found.error && `call ${id} has failed (${found.error.code}), and so changed nothing`;
}
