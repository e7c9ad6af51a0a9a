/** Executes a log on one instance of a machine, and describes the calls of each slot. */
import type { Slot } from '@rsl/core';
import { CallRecorder, type ChangeRecorder, type RecordedCall } from '@rsl/machine/internal';
import { openReplay, type OpenReplayOptions, type Replayer } from '@rsl/snapshot/offline';
import type { HistoryCall, HistoryOptions, StatePath } from './api.ts';
import { createMachine, explainMissingRelease, type HistoryMachine } from './history-machine.ts';
import type { HistorySource } from './history-source.ts';

/** Gets each call right after it has run, and returns what the history lists, if anything. */
export type CallFilter = (call: HistoryCall) => HistoryCall | undefined;

/** What `rsl history` adds to the options. */
export interface ReplayExtras extends Pick<OpenReplayOptions, 'onProgress'> {
  /** `changes` is undefined for a state on disk. */
  readonly createFilter?: (changes: ChangeRecorder | undefined) => CallFilter;
}

export class RecordedReplay {
  readonly replayer: Replayer;
  readonly #machine: HistoryMachine;
  readonly #extras: ReplayExtras;
  #recorder: CallRecorder | undefined;
  #filter: CallFilter | undefined;
  #calls: HistoryCall[] = [];

  private constructor(replayer: Replayer, machine: HistoryMachine, extras: ReplayExtras) {
    this.replayer = replayer;
    this.#machine = machine;
    this.#extras = extras;
  }

  /** Rebuilds the state of `slot`. Records nothing until `startRecording`. */
  static async open(
    source: HistorySource,
    slot: Slot,
    options: HistoryOptions,
    extras: ReplayExtras,
  ): Promise<RecordedReplay> {
    const [{ log, snapshots }, { logger }, { onProgress }] = [source, options, extras];
    const machine = await createMachine(options, source);
    let replayer: Replayer | undefined;
    try {
      replayer = await openReplay({
        stateMachine: machine.instance,
        log,
        startThrough: slot,
        ...(snapshots !== undefined && { snapshots }),
        ...(logger && { logger }),
        ...(onProgress && { onProgress }),
      });
      await replayer.executeThrough(slot);
      return new RecordedReplay(replayer, machine, extras);
    } catch (error) {
      await replayer?.close().catch(() => {});
      await machine.deleteFiles();
      explainMissingRelease(error, options, source);
      throw error;
    }
  }

  startRecording(): void {
    this.#recorder = new CallRecorder(this.#machine.instance, (call) => this.#onCall(call));
    this.#filter = this.#extras.createFilter?.(this.#recorder.changes);
  }

  /** Defined once the recording has started. */
  get recorder(): CallRecorder {
    return this.#recorder as CallRecorder;
  }

  #onCall({ args, call, changed: paths, error, result }: RecordedCall): void {
    const { command, index, kind, name, slot } = call;
    const id = `${slot}.${index}`;
    const caller = command === undefined ? undefined : this.replayer.offline.callerOf(command);
    const changed = paths as readonly StatePath[];
    this.#add(
      error === undefined
        ? { id, kind, name, args, caller, result, changed }
        : { id, kind, name, args, caller, error, changed },
    );
  }

  #add(call: HistoryCall): void {
    const listed = this.#filter === undefined ? call : this.#filter(call);
    if (listed !== undefined) this.#calls.push(listed);
  }

  /** Adds the call that stands for all earlier ones. */
  addSnapshotCall(): void {
    const [id, kind] = [`${this.replayer.slot}`, 'snapshot' as const];
    this.#add({ id, kind, name: kind, args: undefined, caller: undefined, changed: [[]] });
  }

  takeCalls(): HistoryCall[] {
    const calls = this.#calls;
    this.#calls = [];
    return calls;
  }

  async close(): Promise<void> {
    try {
      await this.replayer.close();
    } finally {
      await this.#machine.deleteFiles();
    }
  }
}
