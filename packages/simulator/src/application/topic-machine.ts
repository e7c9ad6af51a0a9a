/**
 * Runs a machine from `defineMachine` inside the simulator's default state machine, so that every
 * run uses the library's transactions, timers, side effects and tracking of reads. Compares it with
 * a model after each slot.
 */
import type { Batch, BatchResults, CommandCodec, Slot, SlotContext } from '@rsl/core';
import type { Invocation, MachineInstance } from '@rsl/machine';
import { isSetAside, workOf } from '@rsl/machine/internal';
import { check } from '../checkers/check.ts';
import type { MulticallCounter } from '../checkers/multicalls.ts';
import { isTypedCall } from '../recording-state-machine.ts';
import { topicMarker, topics, type TopicState } from './publication.ts';
import { copyOfState, createInMemory, createOnDisk, type TopicFile } from './topic-definition.ts';
import { type EffectObserver, type ModelData, TopicModel } from './topic-model.ts';

/** The outer machine answers this query with the slot of its last batch. */
export const slotQuery: Invocation = { name: 'slot' };
const topicQueries = topics.map((args): Invocation => ({ name: 'topic', args }));
/** The result of each of these queries is a slot, and never decreases. */
export const watchedQueries = [slotQuery, ...topicQueries];

export interface TopicObserver extends EffectObserver {
  /** `query` is an element of `watchedQueries`. */
  onValue(query: Invocation, value: Slot): void;
}

export interface TopicMachineOptions {
  /** Must be the same on all replicas, because it changes the format of snapshots. */
  readonly hasStore: boolean;
  readonly observer?: TopicObserver;
  /** Without this, the replica accepts no multicalls from remote clients. */
  readonly multicalls?: MulticallCounter | undefined;
}

export interface SavedTopics {
  readonly base64: string;
  readonly model: ModelData;
  /** The model's topics, because JSON omits the entries of a Map. */
  readonly slots: readonly [topic: number, slot: Slot][];
}

interface Outcome {
  readonly result: Uint8Array;
  readonly failure: Parameters<BatchResults['push']>[1];
  readonly errors: readonly Parameters<BatchResults['recordError']>[];
  readonly summary: number | undefined;
}

export class TopicMachine {
  readonly instance: MachineInstance;
  readonly #hasStore: boolean;
  readonly #observer: TopicObserver | undefined;
  readonly #multicalls: MulticallCounter | undefined;
  readonly model: TopicModel;
  /** The batch that `instance` has executed, until `endSlot`. */
  #batch: Batch | undefined;
  /** The replicated time before a reset in the slot that is about to execute. */
  #previousTimeMs: number | undefined;

  constructor({ hasStore, multicalls, observer }: TopicMachineOptions, file?: TopicFile) {
    this.#observer = observer;
    this.#hasStore = hasStore;
    this.#multicalls = multicalls;
    this.model = new TopicModel(observer);
    this.instance = hasStore ? createOnDisk(file) : createInMemory();
  }

  /** Returns a codec for the outer machine, which treats typed calls as `instance` does. */
  createCodec(): CommandCodec<Uint8Array, Uint8Array> {
    const codec = this.instance.codec as Required<MachineInstance['codec']>;
    const countCalls = (bytes: Uint8Array, start: number, end: number): number | undefined =>
      isTypedCall(bytes, start, end) ? codec.countCalls(bytes, start, end) : undefined;
    return {
      encodeCommand: (bytes) => bytes,
      decodeResult: (bytes) => bytes,
      countCalls,
      callErrorsOf: (result) => codec.callErrorsOf(result),
      forEachCall: (...args) => codec.forEachCall(...args),
      validateCommand: (bytes, gate, isResent) => {
        if (!isTypedCall(bytes, 0, bytes.length)) return bytes;
        const valid = codec.validateCommand(bytes, gate, isResent);
        if (gate !== undefined) this.#multicalls?.onReceived(codec.decodeCommands(valid));
        return valid;
      },
    };
  }

  get hasWorkSetAside(): boolean {
    return this.model.data.items.some((item) => item.isSetAside);
  }

  labelOf(id: number): number | undefined {
    return this.model.data.items.find((item) => item.id === id)?.label;
  }

  timeReset(previousTimeMs: number, { timeMs }: SlotContext): void {
    this.model.shiftTimers(timeMs - previousTimeMs);
    this.#previousTimeMs = previousTimeMs;
  }

  /** Executes the due timers, and this machine's commands. Returns their outcomes by offset. */
  execute(batch: Batch): ReadonlyMap<number, Outcome> {
    const { bytes, live, memoryBytesMax, reportProgress, requestSnapshot, slot, timeMs } = batch;
    const offsets: number[] = [];
    const starts: number[] = [];
    for (let i = 0; i < batch.count; i += 1) {
      const start = innerStartOf(batch, i);
      if (start === undefined) continue;
      offsets.push(i);
      starts.push(start);
    }
    const isDue = (this.model.nextTimer?.dueAtMs ?? Infinity) <= timeMs;
    // A store commits its position after every slot.
    const isAffected = offsets.length > 0 || isDue || this.#previousTimeMs !== undefined;
    if (!isAffected && !this.#hasStore) return new Map();
    const inner: Batch = {
      bytes,
      history: batch.history,
      live,
      memoryBytesMax,
      quotas: batch.quotas,
      reportProgress,
      requestSnapshot,
      slot,
      timeMs,
      version: 1,
      count: offsets.length,
      start: (i) => starts[i] as number,
      end: (i) => batch.end(offsets[i] as number),
      session: (i) => batch.session(offsets[i] as number),
    };
    this.#countMulticalls(inner);
    const errorCodes = this.model.execute(inner);
    const outcomes = this.#executeInner(inner, errorCodes);
    this.#previousTimeMs = undefined;
    this.#batch = inner;
    return new Map(offsets.map((offset, i) => [offset, outcomes[i] as Outcome]));
  }

  endSlot(): void {
    const batch = this.#batch;
    if (batch === undefined) return;
    this.#batch = undefined;
    this.instance.endSlot?.(batch);
    this.#checkAndReport(`slot ${batch.slot}`);
  }

  #countMulticalls(batch: Batch): void {
    const codec = this.instance.codec as Required<MachineInstance['codec']>;
    for (let i = 0; i < batch.count; i += 1) {
      const count = codec.countCalls(batch.bytes, batch.start(i), batch.end(i));
      if (count === undefined) continue;
      const calls = codec.decodeCommands(batch.bytes.subarray(batch.start(i), batch.end(i)));
      const isRemote = batch.session(i) !== undefined;
      this.#multicalls?.onExecuted({ calls, refusedCount: count - calls.length, isRemote });
    }
  }

  #executeInner(batch: Batch, expected: readonly unknown[]): Outcome[] {
    const { instance } = this;
    const outcomes: Outcome[] = [];
    const errors: Outcome['errors'][number][] = [];
    let summary: number | undefined;
    if (this.#previousTimeMs !== undefined) instance.timeReset?.(this.#previousTimeMs, batch);
    instance.execute(batch, {
      isWanted: () => true,
      recordError: (...recorded) => errors.push(recorded),
      summarize(value) {
        summary = value;
      },
      push(result, failure) {
        outcomes.push({
          result: new Uint8Array(result),
          failure,
          errors: errors.splice(0),
          summary,
        });
        summary = undefined;
      },
    });
    const codes = outcomes.map((outcome) => outcome.errors.map(([code]) => code));
    checkEqual(`in slot ${batch.slot}, the errors of the commands are`, codes, expected);
    return outcomes;
  }

  #checkAndReport(after: string): void {
    const { state } = this.model.data;
    this.#compare(`after ${after},`);
    for (const [topic, query] of topicQueries.entries())
      this.#observer?.onValue(query, state.slots.get(topic) as Slot);
  }

  #compare(prefix: string): void {
    const { instance } = this;
    const { data, nextTimer } = this.model;
    checkEqual(
      `${prefix} the pending work [ID, time, is set aside] is`,
      Array.from(workOf(instance).items.values(), (i) => [i.id, i.dueAtMs, isSetAside(i)]),
      data.items.map((item) => [item.id, item.dueAtMs, item.isSetAside === true]),
    );
    const [state, expected] = [instance.state as TopicState, data.state].map(copyOfState);
    checkEqual(`${prefix} the state is`, state, expected);
    const hasAlarm = instance.alarms?.some(({ kind }) => kind === 'work-set-aside');
    checkEqual(`${prefix} the alarm work-set-aside is`, hasAlarm, this.hasWorkSetAside);
    if (
      nextTimer?.publication === undefined ||
      this.model.hasRoomFor(nextTimer.publication, 'timer')
    )
      checkEqual(`${prefix} the next timer is due at`, instance.wakeAtMs?.(), nextTimer?.dueAtMs);
  }

  save(): SavedTopics {
    const chunks = Array.from(this.instance.save(1) as Iterable<Uint8Array>);
    const model = this.model.data;
    return {
      base64: Buffer.concat(chunks).toString('base64'),
      model,
      slots: [...model.state.slots],
    };
  }

  async load({ base64, model, slots }: SavedTopics): Promise<void> {
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield Buffer.from(base64, 'base64');
    }
    // The store commits at the end of the load, together with the model.
    this.model.load({ ...model, state: { ...model.state, slots: new Map(slots) } });
    await this.instance.load(chunks(), 1);
    this.#checkAndReport('a snapshot was loaded');
  }
}

const toText = (value: unknown): string | undefined =>
  JSON.stringify(value, (_, part: unknown) => (part instanceof Map ? [...part] : part));

function checkEqual(subject: string, actual: unknown, expected: unknown): void {
  const [text, expectedText] = [toText(actual), toText(expected)];
  check(text === expectedText, () => `${subject} ${text} instead of ${expectedText}`);
}

/** Returns where the inner machine's command begins, or undefined if command `i` has none. */
function innerStartOf(batch: Batch, i: number): number | undefined {
  const [start, end] = [batch.start(i), batch.end(i)];
  if (isTypedCall(batch.bytes, start, end)) return start;
  if (end - start <= topicMarker.length) return undefined;
  const hasMarker = topicMarker.every((byte, j) => byte === batch.bytes[start + j]);
  return hasMarker ? start + topicMarker.length : undefined;
}
