/** Generates the commands that the torture clients send. */
import type { SeededRandom } from '@rsl/testing';
import type { RedisCommand, RedisInput } from './redis-model.ts';

/** The commands for each family of keys. Repeating a command makes it more likely. */
const families: Readonly<Record<string, readonly RedisCommand[]>> = {
  register: ['SET', 'SET', 'SET', 'GET', 'GET', 'GET', 'GETSET', 'SETNX', 'DEL'],
  written: ['SET', 'GET'],
  counter: ['INCR', 'INCR', 'INCR', 'GET'],
  text: ['APPEND', 'APPEND', 'GET', 'STRLEN'],
  list: ['LPUSH', 'RPUSH', 'LRANGE', 'LLEN'],
  queue: ['LPUSH', 'RPUSH', 'RPUSH', 'LPOP', 'LRANGE', 'LLEN'],
};
const familyNames = Object.keys(families);

export const keyFamilyOf = (key: string): string => key.slice(0, key.indexOf(':'));
export const isListKey = (key: string): boolean => /^(list|queue):/.test(key);

/**
 * A hot key is replaced after this many operations, so that its history stays short enough to
 * check. Lists are the most expensive, because each unknown push may or may not have happened.
 */
const operationsPerHotKeyMax = 250;
const operationsPerHotListMax = 100;
/**
 * Each write with an unknown outcome multiplies the orders that the checker must try, and a slow
 * machine produces more of them. Replacing the key keeps its history decidable at any speed.
 */
const unknownWritesPerHotKeyMax = 10;
const coldKeys = 2_000;
const coldPercent = 15;

/** A seeded command generator shared by all clients. Every written value is unique. */
export class Workload {
  readonly #random: SeededRandom;
  readonly #hotKeys = new Map<string, { generation: number; operations: number }>();
  readonly #unknownWritesTo: (key: string) => number;
  #commandCount = 0;

  constructor(random: SeededRandom, unknownWritesTo: (key: string) => number = () => 0) {
    this.#random = random;
    this.#unknownWritesTo = unknownWritesTo;
  }

  next(client: string): RedisInput {
    const family = this.#random.pick(familyNames);
    const command = this.#random.pick(families[family] ?? []);
    const key = this.#random.chance(coldPercent)
      ? `${family}:cold-${this.#random.nextInt(coldKeys)}`
      : this.#nextHotKey(family);
    this.#commandCount += 1;
    if (!commandsWithValue.has(command)) return { command, key };
    // Lengths vary, so that a STRLEN reply narrows down which appends have happened.
    const padding = 'x'.repeat(this.#random.nextInt(24));
    return { command, key, value: `<${client}.${this.#commandCount}${padding}>` };
  }

  #nextHotKey(family: string): string {
    const hot = this.#hotKeys.get(family) ?? { generation: 0, operations: 0 };
    this.#hotKeys.set(family, hot);
    hot.operations += 1;
    const max = isListKey(`${family}:`) ? operationsPerHotListMax : operationsPerHotKeyMax;
    const unknownWrites = this.#unknownWritesTo(`${family}:hot-${hot.generation}`);
    if (hot.operations > max || unknownWrites >= unknownWritesPerHotKeyMax) {
      hot.generation += 1;
      hot.operations = 0;
    }
    return `${family}:hot-${hot.generation}`;
  }
}

const commandsWithValue: ReadonlySet<RedisCommand> = new Set([
  'SET',
  'SETNX',
  'GETSET',
  'APPEND',
  'LPUSH',
  'RPUSH',
]);
