/** Saves a running machine's state to snapshots, and replaces the state with a snapshot's. */
import { type Heap, QueryFailedError, type Slot } from '@rsl/core';
import { saveVerified } from '../checks/verified-save.ts';
import type { AnyDefinition } from '../definition.ts';
import { missingCodeError } from '../release/manifest.ts';
import { checkSynchronous } from '../synchronous.ts';
import { type ClassTable, UnknownClassError } from '../values/class-table.ts';
import {
  saveState,
  StateLoader,
  type VersionedState,
  workBetweenPauses,
} from '../values/state-codec.ts';

/** While a snapshot of up to this size is loaded, the old state stays in memory. */
const smallSnapshotBytesMax = 256 * 1024;

/** The library's own fields, with which every snapshot begins. */
export type SnapshotHeader = Omit<VersionedState, 'state'>;

/** The variable that holds the state. A load may replace the state with another object. */
export interface StateVariable {
  get(): object;
  set(state: object): void;
}

export class StateStorage {
  readonly #definition: AnyDefinition;
  readonly #classes: ClassTable;
  readonly #isChecked: boolean;
  readonly #state: StateVariable;
  /** True from when `load` drops the old state until it has loaded a new one. */
  #isStateReleased = false;

  constructor(
    definition: AnyDefinition,
    classes: ClassTable,
    isChecked: boolean,
    state: StateVariable,
  ) {
    this.#definition = definition;
    this.#classes = classes;
    this.#isChecked = isChecked;
    this.#state = state;
  }

  /** Throws RSL_QUERY_FAILED unless the state is complete. */
  checkReadable(): void {
    if (this.#isStateReleased)
      throw new QueryFailedError('the replica has yet to load a snapshot; use another');
  }

  save({ slot, ...header }: SnapshotHeader & { slot: Slot }, heap?: Heap): Iterable<Uint8Array> {
    const { save } = this.#definition;
    const state = this.#state.get();
    const versioned =
      save === undefined
        ? { ...header, state }
        : { ...header, state: { saved: save(state) }, slot };
    return this.#isChecked
      ? saveVerified(versioned, this.#classes, heap)
      : saveState(versioned, this.#classes, workBetweenPauses, heap);
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<SnapshotHeader> {
    const { load } = this.#definition;
    const { state, ...header } = await this.#decodeSnapshot(chunks).catch((error: unknown) => {
      if (!(error instanceof UnknownClassError)) throw error;
      throw missingCodeError('the snapshot', `class ${error.className}`);
    });
    const { slot, version } = header;
    const usedCustomSave = slot !== undefined;
    if (usedCustomSave !== (load !== undefined)) throw saveMismatchError(usedCustomSave);
    if (load === undefined || slot === undefined) this.#state.set(state as object);
    else {
      const { saved } = state as { saved: never };
      this.#isStateReleased = true;
      checkSynchronous('load', load(this.#state.get(), saved, { slot, version }));
    }
    this.#isStateReleased = false;
    return header;
  }

  async #decodeSnapshot(chunks: AsyncIterable<Uint8Array>): Promise<VersionedState> {
    const loader = new StateLoader(this.#classes);
    const mayRelease = this.#definition.load === undefined;
    let loadedBytes = 0;
    for await (const chunk of chunks) {
      loadedBytes += chunk.length;
      if (mayRelease && loadedBytes > smallSnapshotBytesMax) this.#releaseState();
      loader.add(chunk);
    }
    return loader.end();
  }

  /** Drops the state that a snapshot is about to replace, since the heap may not hold both. */
  #releaseState(): void {
    if (this.#isStateReleased) return;
    this.#isStateReleased = true;
    this.#state.set(this.#definition.state() as object);
  }
}

const saveMismatchError = (usedCustomSave: boolean): Error =>
  new Error(
    `the snapshot was saved by a machine ${usedCustomSave ? 'with' : 'without'} \`save\`, unlike ` +
      'this one. A release cannot add or remove `save` and `load`; run the earlier code',
  );
