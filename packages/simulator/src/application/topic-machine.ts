/**
 * A machine from `defineMachine` that runs inside the simulator's default state machine, so that
 * every run uses the library's transactions, outbox (its pending side effects) and tracking of
 * reads. Its one command publishes to a *topic*, whose value is the slot of the last such command,
 * and records effects.
 */
import { ApplicationError, type Batch, type BatchResults, type Slot } from '@rsl/core';
import { defineMachine, effect, type Invocation, machineCodec } from '@rsl/machine';
import { Completion, type MachineCodec, outboxOf } from '@rsl/machine/internal';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';

/** Small enough that a run reaches each limit. */
export const effectLimits = { backlogMax: 6, concurrencyMax: 2, timeoutMs: 600, backoffMsMax: 400 };
const topics = [0, 1];

interface Publication {
  readonly topic: number;
  /** The payload of each effect to record. A *label* is unique within the run. */
  readonly labels: readonly number[];
  /** If true, the command throws after it has changed the state and recorded its effects. */
  readonly fails: boolean;
}

/** The value of each topic, in the order of their last publications. */
type TopicSlots = Map<number, Slot>;

const initialSlots = (): TopicSlots => new Map(topics.map((topic) => [topic, 0]));

function moveToEnd(slots: TopicSlots, topic: number, slot: Slot): void {
  slots.delete(topic);
  slots.set(topic, slot);
}

const definition = defineMachine({
  state: () => ({ slots: initialSlots() }),
  effects: { notify: effect<number>(effectLimits) },
  commands: {
    publish({ slots }, { fails, labels, topic }: Publication, { effects, slot }) {
      moveToEnd(slots, topic, slot);
      for (const label of labels) effects.notify(label);
      if (fails) throw new ApplicationError('failed', 'a command that fails');
    },
  },
  queries: { topic: ({ slots }, topic: number) => slots.get(topic) },
});

/** The outer machine answers this query with the slot of its last batch. */
export const slotQuery: Invocation = { name: 'slot' };
const topicQueries = topics.map((args): Invocation => ({ name: 'topic', args }));
/** The result of each of these queries is a slot, and never decreases. */
export const watchedQueries = [slotQuery, ...topicQueries];

const marker = Buffer.from('\0topics ');
const codec = machineCodec() as MachineCodec;

/** Returns the command of the outer machine that passes `command` to a `TopicMachine`. */
export const toTopicCommand = (command: Uint8Array): Buffer => Buffer.concat([marker, command]);

export function randomPublication(random: SeededRandom, nextLabel: () => number): Buffer {
  const labels = Array.from({ length: random.pick([0, 1, 1, 2]) }, nextLabel);
  const args: Publication = { topic: random.pick(topics), labels, fails: random.chance(15) };
  return toTopicCommand(codec.encodeCommand({ name: 'publish', args }));
}

/** Every replica reports these events, and reports them again when it replays or loads a state. */
export interface TopicObserver {
  /** `query` is an element of `watchedQueries`. */
  onValue(query: Invocation, value: Slot): void;
  onRecorded(label: number): void;
  onCompleted(label: number): void;
}

export interface SavedTopics {
  readonly base64: string;
  readonly expected: readonly [key: string, label: number][];
  readonly expectedSlots: readonly [topic: number, slot: Slot][];
}

/** Repeats the calls with which the inner machine reported the result of one command. */
type Outcome = (results: BatchResults) => void;

export class TopicMachine {
  readonly instance = definition.create({ checks: false });
  readonly #observer: TopicObserver | undefined;
  /** A model of the outbox: the label of each effect that must be pending, by the effect's key. */
  #expected = new Map<string, number>();
  /** A model of the state, which only the commands that succeed change. */
  #expectedSlots = initialSlots();

  constructor(observer: TopicObserver | undefined) {
    this.#observer = observer;
  }

  /** Executes this machine's commands in `batch`. Returns their outcomes by offset. */
  execute(batch: Batch): ReadonlyMap<number, Outcome> {
    const { bytes, live, requestSnapshot, slot, timeMs } = batch;
    const outcomes = new Map<number, Outcome>();
    const offsets: number[] = [];
    for (let i = 0; i < batch.count; i += 1) if (isTopicCommand(batch, i)) offsets.push(i);
    if (offsets.length === 0) return outcomes;
    const inner: Batch = {
      bytes,
      live,
      requestSnapshot,
      slot,
      timeMs,
      version: 1,
      count: offsets.length,
      start: (i) => batch.start(offsets[i] as number) + marker.length,
      end: (i) => batch.end(offsets[i] as number),
      session: (i) => batch.session(offsets[i] as number),
    };
    let recorded: Parameters<BatchResults['recordError']> | undefined;
    this.instance.execute(inner, {
      isWanted: () => true,
      recordError: (...error) => void (recorded = error),
      push(result, failure) {
        const [copy, error] = [new Uint8Array(result), recorded];
        recorded = undefined;
        outcomes.set(offsets[outcomes.size] as number, (results) => {
          if (error !== undefined) results.recordError(...error);
          results.push(copy, failure);
        });
      },
    });
    this.instance.endSlot?.(inner);
    this.#updateModel(inner);
    this.#checkAndReport(`slot ${slot}`);
    return outcomes;
  }

  /** A command takes effect unless it throws, or the backlog was full when it started. */
  #updateModel(batch: Batch): void {
    let index = 0;
    for (let i = 0; i < batch.count; i += 1) {
      const command = codec.decodeAny(batch.bytes, batch.start(i), batch.end(i));
      if (command instanceof Completion) {
        for (const key of command.keys) this.#complete(key);
        continue;
      }
      const { fails, labels, topic } = (command as Invocation).args as Publication;
      if (fails || this.#expected.size >= effectLimits.backlogMax) continue;
      moveToEnd(this.#expectedSlots, topic, batch.slot);
      for (const label of labels) {
        this.#expected.set(`${batch.slot}.${index++}`, label);
        this.#observer?.onRecorded(label);
      }
    }
  }

  #complete(key: string): void {
    const label = this.#expected.get(key);
    if (label !== undefined) this.#observer?.onCompleted(label);
    this.#expected.delete(key);
  }

  #checkAndReport(after: string): void {
    const actual = [...outboxOf(this.instance).pending.keys()].join(', ');
    const expected = [...this.#expected.keys()].join(', ');
    check(actual === expected, () => {
      return `after ${after}, the pending effects are [${actual}] instead of [${expected}]`;
    });
    const { slots } = this.instance.state;
    const [state, model] = [slots, this.#expectedSlots].map((map) => JSON.stringify([...map]));
    check(state === model, () => `after ${after}, the topics are ${state} instead of ${model}`);
    for (const [topic, query] of topicQueries.entries())
      this.#observer?.onValue(query, slots.get(topic) as Slot);
  }

  save(): SavedTopics {
    const chunks = Array.from(this.instance.save(1) as Iterable<Uint8Array>);
    const base64 = Buffer.concat(chunks).toString('base64');
    return { base64, expected: [...this.#expected], expectedSlots: [...this.#expectedSlots] };
  }

  async load({ base64, expected, expectedSlots }: SavedTopics): Promise<void> {
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield Buffer.from(base64, 'base64');
    }
    await this.instance.load(chunks(), 1);
    this.#expected = new Map(expected);
    this.#expectedSlots = new Map(expectedSlots);
    for (const label of this.#expected.values()) this.#observer?.onRecorded(label);
    this.#checkAndReport('a snapshot was loaded');
  }
}

function isTopicCommand(batch: Batch, i: number): boolean {
  const { bytes } = batch;
  const start = batch.start(i);
  return batch.end(i) - start > marker.length && marker.every((b, j) => b === bytes[start + j]);
}
