/**
 * The commands of the simulator's typed machine, whether a client, a timer or a side effect sends
 * them. Each publishes to a *topic*, whose value is the slot of the last such command.
 */
import { machineCodec } from '@rsl/machine';
import type { Slot } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';

/** Small enough that a run reaches each limit. */
export const effectLimits = { backlogMax: 4, concurrencyMax: 2, timeoutMs: 600, backoffMsMax: 400 };
export const topics = [0, 1];
const timerKeyCount = 8;

export interface Publication {
  /** Unique within the run. */
  readonly id: number;
  readonly topic: number;
  /** The payload of each effect to record. A *label* is unique within the run. */
  readonly labels: readonly number[];
  /** If true, the command throws after it has done everything else. */
  readonly fails: boolean;
  readonly timer?: {
    /** The last timer with this key is canceled. */
    readonly key: number;
    readonly delayMs: number;
    /** False if the timer is scheduled by its time. */
    readonly isRelative: boolean;
    readonly publication: Publication;
  };
}

export interface TopicState {
  /** The value of each topic, in the order of their last publications. */
  slots: Map<number, Slot>;
  /** The ID of the last timer with each key. */
  timerIds: number[];
  /** Depends on which publications have succeeded, and in what order. */
  digest: number;
}

export const initialState = (): TopicState => ({
  slots: new Map(topics.map((topic) => [topic, 0])),
  timerIds: Array.from({ length: timerKeyCount }, () => 0),
  digest: 0,
});

export function updateTopic(state: TopicState, { id, topic }: Publication, slot: Slot): void {
  state.slots.delete(topic);
  state.slots.set(topic, slot);
  state.digest = (31 * state.digest + id) % 2 ** 31;
}

export function randomPublication(random: SeededRandom, nextLabel: () => number): Publication {
  const labels = Array.from({ length: random.pick([0, 1, 1, 2]) }, nextLabel);
  const fields = { id: nextLabel(), topic: random.pick(topics), labels, fails: random.chance(15) };
  if (random.chance(45)) return fields;
  const timer = {
    key: random.nextInt(timerKeyCount),
    delayMs: random.pick([0, 200, random.nextInt(2_000)]),
    isRelative: random.chance(50),
    publication: randomPublication(random, nextLabel),
  };
  return { ...fields, timer };
}

export const plainPublication: Publication = { id: 0, topic: 0, labels: [], fails: false };

/**
 * The commands that clients call in bursts, with only an ID, so that many fit into a multicall.
 * `add` succeeds. `reject` and `crash` publish and then throw. The schema of `invalid` refuses it.
 */
export type BurstCallName = 'add' | 'reject' | 'crash' | 'invalid';

export const publicationOfId = (id: number): Publication => ({
  ...plainPublication,
  id,
  topic: id % topics.length,
});

export const resultOfAdd = (id: number, slot: Slot): string => `${id} in ${slot}`;

export const topicMarker = Buffer.from('\0topics ');

/** Returns the command of the outer machine that passes `command` to the typed machine. */
export const toTopicCommand = (command: Uint8Array): Buffer =>
  Buffer.concat([topicMarker, command]);

const codec = machineCodec();

export const encodePublication = (args: Publication): Buffer =>
  toTopicCommand(codec.encodeCommand({ name: 'publish', args }));
