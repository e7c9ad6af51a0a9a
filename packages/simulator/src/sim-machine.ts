/**
 * The simulator's default state machine. It wraps a `DigestMachine`, adds an application version,
 * and encodes results and errors as `defineMachine` does. A command that starts with `marker` holds
 * an *instruction*, which makes the command throw, require a version, or behave differently on
 * some replicas. An inner `TopicMachine` adds timers, side effects and tracked state.
 */
import type {
  Batch,
  BatchResults,
  CommandCodec,
  ReplicaId,
  Slot,
  SlotContext,
  StateMachine,
  StoredPosition,
} from '@rsl/core';
import type { ChangeFeed, ReadSet } from '@rsl/machine';
import {
  callNameOf,
  MachineCodec,
  pushDecodeError,
  pushException,
  resultKinds,
} from '@rsl/machine/internal';
import { DigestMachine } from '@rsl/testing';
import { topicMarker } from './application/publication.ts';
import type { StoreFile } from './application/store-file.ts';
import type { StoreContents } from './application/topic-definition.ts';
import {
  type SavedTopics,
  slotQuery,
  TopicMachine,
  type TopicMachineOptions,
} from './application/topic-machine.ts';
import type { ModelData } from './application/topic-model.ts';
import { check } from './checkers/check.ts';

export type Instruction =
  /** Throws an exception, or cannot be decoded, on every replica. */
  | { readonly kind: 'throw' | 'undecodable' }
  | { readonly kind: 'version'; readonly version: number }
  /** Produces a wrong result or error on each replica in `victims`. `origin` is the proposer. */
  | {
      readonly kind: 'other-result' | 'other-error';
      readonly victims: readonly ReplicaId[];
      readonly origin: ReplicaId;
    }
  /**
   * Simulates a corrupt decided value. `copy` is the ID of the replica whose copy of the command
   * was corrupted, or 0 if the command is intact.
   */
  | { readonly kind: 'value'; readonly copy: ReplicaId };

/** The point at which a state first differed from the correct state. It is saved in snapshots. */
export interface Deviation {
  readonly kind: 'other-result' | 'other-error' | 'value';
  readonly slot: Slot;
  /** The replica on which the difference arose. Its snapshots can spread the difference. */
  readonly source: ReplicaId;
}

const marker = Buffer.from('\0instruction ');

export const encodeInstruction = (instruction: Instruction): Buffer =>
  Buffer.concat([marker, Buffer.from(JSON.stringify(instruction))]);

function readInstruction(
  bytes: Uint8Array,
  start = 0,
  end = bytes.length,
): Instruction | undefined {
  if (end - start < marker.length) return undefined;
  for (let i = 0; i < marker.length; i += 1) if (bytes[start + i] !== marker[i]) return undefined;
  const text = Buffer.from(bytes.subarray(start + marker.length, end)).toString();
  return JSON.parse(text) as Instruction;
}

const codec = new MachineCodec();
const emptyBytes = new Uint8Array(0);

const discardedResults: BatchResults = { isWanted: () => false, push() {}, recordError() {} };

export interface SimMachineOptions extends TopicMachineOptions {
  readonly id: ReplicaId;
  readonly version: number;
  /** Called if this instance executes a command differently from the correct replicas. */
  readonly onDeviation: (deviation: Deviation) => void;
  /** True if a careless edit of the code changes the outcomes of this slot. */
  readonly isEdited?: (slot: Slot) => boolean;
  /** The file in which the whole state outlives the process. Requires `hasStore`. */
  readonly storeFile?: StoreFile | undefined;
}

export class SimMachine implements StateMachine {
  readonly version: number;
  readonly hasDueWork = true;
  readonly topics: TopicMachine;
  readonly changes: ChangeFeed = {
    createReadSet: (onChange) => this.#createReadSet(onChange),
    notifyChanged: () => this.topics.instance.changes.notifyChanged(),
  };
  /** Defined only if the machine has a `storeFile`. */
  declare readonly open?: () => Promise<StoredPosition>;
  /** Defined only with the option `multicalls`. */
  declare readonly multicallCodec?: CommandCodec<Uint8Array, Uint8Array>;
  readonly #options: SimMachineOptions;
  readonly #digest = new DigestMachine();
  #slotQueryCount = 0;
  #groupVersion = 1;
  deviation: Deviation | undefined;
  /** The last slot of the state that was opened or loaded. */
  resumedAfter: Slot = 0;
  /** The first slot whose outcomes `isEdited` has changed. */
  editedSlot: Slot | undefined;

  constructor(options: SimMachineOptions) {
    this.#options = options;
    this.version = options.version;
    const { storeFile } = options;
    const stored = storeFile?.read() as StoredState | undefined;
    // The inner machine decides when to commit, so that the library's code for stores is tested.
    const commit = (contents: StoreContents): void => {
      const { editedSlot, topics } = this;
      storeFile?.commit({ ...this.#ownState, editedSlot, model: topics.model.data, contents });
    };
    this.topics = new TopicMachine(options, { contents: stored?.contents, commit });
    if (options.multicalls !== undefined) this.multicallCodec = this.topics.createCodec();
    if (storeFile !== undefined) this.open = () => this.#open(stored);
  }

  async #open(stored: StoredState | undefined): Promise<StoredPosition> {
    const position = (await this.topics.instance.open?.()) as StoredPosition;
    if (stored === undefined) return position;
    this.#ownState = stored;
    this.editedSlot = stored.editedSlot;
    this.topics.model.load(stored.model);
    return { ...position, version: stored.version };
  }

  get #ownState(): OwnState {
    const { digest, slot } = this.#digest;
    return { version: this.#groupVersion, slot, digest, deviation: this.deviation };
  }

  set #ownState({ deviation, digest, slot, version }: OwnState) {
    Object.assign(this.#digest, { digest, slot });
    this.resumedAfter = slot;
    this.#groupVersion = version;
    this.deviation = deviation;
  }

  commandVersion(bytes: Uint8Array, start: number, end: number): number | undefined {
    const instruction = readInstruction(bytes, start, end);
    if (instruction?.kind !== 'version') return 1;
    return instruction.version <= this.version ? instruction.version : undefined;
  }

  isUrgent(command: Uint8Array): boolean {
    if (!topicMarker.equals(command.subarray(0, topicMarker.length))) return false;
    return this.topics.instance.isUrgent?.(command.subarray(topicMarker.length)) ?? false;
  }

  execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      const instruction = readInstruction(batch.bytes, batch.start(i), batch.end(i));
      const required = instruction?.kind === 'version' ? instruction.version : 1;
      check(required <= batch.version, () => {
        return `a command of version ${required} executed at version ${batch.version}`;
      });
    }
    this.#groupVersion = batch.version;
    this.#digest.execute(batch, discardedResults);
    this.#options.observer?.onValue(slotQuery, this.#digest.slot);
    const topicOutcomes = this.topics.execute(batch);
    for (let i = 0; i < batch.count; i += 1) {
      const outcome = topicOutcomes.get(i);
      for (const error of outcome?.errors ?? []) results.recordError(...error);
      if (outcome?.summary !== undefined) results.summarize?.(outcome.summary);
      if (outcome === undefined) this.#executeCommand(batch, i, results);
      else results.push(outcome.result, outcome.failure);
    }
  }

  endSlot(): void {
    this.topics.endSlot();
  }

  #executeCommand(batch: Batch, offset: number, results: BatchResults): void {
    const { slot } = batch;
    const instruction = readInstruction(batch.bytes, batch.start(offset), batch.end(offset));
    if (instruction?.kind === 'undecodable')
      return pushDecodeError(new SyntaxError('an undecodable command'), codec, results);
    const isWanted = results.isWanted(offset);
    let result = `${slot}.${offset}`;
    try {
      if (instruction !== undefined) result += this.#runInstruction(instruction, slot, isWanted);
      else if (this.#options.isEdited?.(slot) === true) {
        this.editedSlot ??= slot;
        // Errors are always recorded. An old result is wanted only for that, or for a session.
        if (!isWanted || batch.session(offset) !== undefined) throw new RangeError('edited code');
        result += ' from edited code';
      }
    } catch (exception) {
      return pushException(exception, 'instruction', slot, codec, results);
    }
    results.push(isWanted ? codec.encodeResult(resultKinds.value, result) : emptyBytes);
  }

  /** Carries out an instruction. Returns the text to append to the command's result. */
  #runInstruction(instruction: Instruction, slot: Slot, isWanted: boolean): string {
    const { id } = this.#options;
    if (instruction.kind === 'throw') throw new TypeError('a command that throws');
    if (instruction.kind === 'value' && instruction.copy !== 0)
      this.#deviate({ kind: 'value', slot, source: instruction.copy });
    if (!('victims' in instruction) || !instruction.victims.includes(id)) return '';
    const { kind, origin } = instruction;
    // Produce a wrong result only if the replicas will compare it, which they do in some slots.
    // `isWanted` identifies those slots, except on the proposer, whose caller also wants results.
    const isSureToBeCompared = isWanted && id !== origin;
    if (kind === 'other-result' && !isSureToBeCompared) return '';
    this.#deviate({ kind, slot, source: id });
    if (kind === 'other-result') return ` on ${id}`;
    throw Object.assign(new Error('a command that throws on one replica'), { name: `Error${id}` });
  }

  #deviate(deviation: Deviation): void {
    this.deviation ??= deviation;
    this.#options.onDeviation(deviation);
  }

  wakeAtMs(): number | undefined {
    return this.topics.instance.wakeAtMs?.();
  }

  get alarms(): NonNullable<StateMachine['alarms']> {
    return this.topics.instance.alarms ?? [];
  }

  timeReset(previousTimeMs: number, context: SlotContext): void {
    this.topics.timeReset(previousTimeMs, context);
  }

  query(bytes: Uint8Array): Uint8Array {
    if (callNameOf(bytes) !== slotQuery.name)
      return this.topics.instance.query?.(bytes) as Uint8Array;
    this.#slotQueryCount += 1;
    return codec.encodeResult(resultKinds.value, this.#digest.slot);
  }

  /** The slot is not part of the inner machine's tracked state, so a query of it is polled. */
  #createReadSet(onChange: () => void): ReadSet {
    const reads = this.topics.instance.changes.createReadSet(onChange);
    let hasReadSlot = false;
    return {
      record: (query) => {
        const countBefore = this.#slotQueryCount;
        const result = reads.record(query);
        hasReadSlot = this.#slotQueryCount > countBefore;
        return result;
      },
      commit: (bytesMax) => reads.commit(bytesMax),
      get isCoarse() {
        return reads.isCoarse;
      },
      get isPolled() {
        return hasReadSlot || reads.isPolled;
      },
      get isStale() {
        return reads.isStale;
      },
      get bytes() {
        return reads.bytes;
      },
      clear: () => reads.clear(),
    };
  }

  /** Captures the state when the first chunk is pulled, as `DigestMachine` does. */
  *save(version: number): Iterable<Uint8Array> {
    yield Buffer.from(JSON.stringify({ ...this.#ownState, version, topics: this.topics.save() }));
  }

  async load(chunks: AsyncIterable<Uint8Array>, version: number): Promise<void> {
    const parts: Uint8Array[] = [];
    for await (const chunk of chunks) parts.push(chunk);
    const saved = JSON.parse(Buffer.concat(parts).toString()) as SavedState;
    check(saved.version === version && version <= this.version, () => {
      const state = `a state saved at version ${saved.version} was loaded as version ${version}`;
      return `${state}; the machine supports up to version ${this.version}`;
    });
    this.#ownState = saved;
    await this.topics.load(saved.topics);
    this.#options.observer?.onValue(slotQuery, saved.slot);
  }
}

/** The state without that of the inner machine. */
interface OwnState {
  readonly version: number;
  readonly slot: Slot;
  readonly digest: number;
  readonly deviation?: Deviation | undefined;
}

interface SavedState extends OwnState {
  readonly topics: SavedTopics;
}

interface StoredState extends OwnState {
  /** Lets the checkers see a restart that resumes after a slot with changed outcomes. */
  readonly editedSlot: Slot | undefined;
  readonly model: ModelData;
  readonly contents: StoreContents;
}

/** Returns how a state differs from the correct one, if an injected fault has made it differ. */
export const injectedDeviationOf = (machine: StateMachine | undefined): Deviation | undefined =>
  machine instanceof SimMachine ? machine.deviation : undefined;

/** Returns the first slot whose outcomes a careless deploy has changed on this instance. */
export const editedSlotOf = (machine: StateMachine | undefined): Slot | undefined =>
  machine instanceof SimMachine ? machine.editedSlot : undefined;
