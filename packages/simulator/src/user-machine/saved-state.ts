/** The serialized form of a machine's state and pending work, for comparing replicas. */
import { crc32 } from '@rsl/bytes';
import { InvalidOptionError } from '@rsl/core';
import type { MachineInstance } from '@rsl/machine';
import { decodeRecord, payloadOf, propertyPath, StateLoader } from '@rsl/machine/internal';
import { Finding, show, showError } from './failure.ts';

/** For a state larger than this, only the checksum and size are kept. */
const keptBytesMax = 1024 * 1024;

export class SavedState {
  checksum = 0;
  byteLength = 0;
  #chunks: Uint8Array[] | undefined = [];

  static of(instance: MachineInstance): SavedState {
    const saved = new SavedState();
    try {
      for (const chunk of chunksOf(instance)) saved.add(chunk);
    } catch (cause) {
      throw snapshotFailureFinding(cause);
    }
    return saved;
  }

  add(chunk: Uint8Array): void {
    this.checksum = crc32(chunk, this.checksum);
    this.byteLength += chunk.length;
    if (this.byteLength > keptBytesMax) this.#chunks = undefined;
    this.#chunks?.push(chunk);
  }

  equals(other: SavedState): boolean {
    return this.checksum === other.checksum && this.byteLength === other.byteLength;
  }

  /** Describes where this state differs from `other`. The labels say where each state came from. */
  describeDifference(other: SavedState, [label, otherLabel]: readonly [string, string]): string {
    if (this.#chunks === undefined || other.#chunks === undefined)
      return 'the states differ (they are too large to show where)';
    const [own, others] = [decode(this.#chunks), decode(other.#chunks)];
    const found =
      findDifference(['state', own.state, others.state]) ??
      findDifference(['pendingWork', own.work, others.work]);
    if (found === undefined)
      return 'the values are equal, but one state reuses an object where the other has a copy';
    const [path, value, otherValue] = found;
    return `${path} is ${show(value)} ${label}, but ${show(otherValue)} ${otherLabel}`;
  }
}

export const snapshotFailureFinding = (cause: unknown): Finding =>
  new Finding('snapshot', `The state does not survive a snapshot: ${showError(cause)}`, { cause });

/** Saves the state. The checks compare states between two steps, so they cannot await a save. */
export function chunksOf(instance: MachineInstance): Iterable<Uint8Array> {
  const chunks = instance.save(instance.version ?? 1);
  if (Symbol.iterator in chunks) return chunks;
  chunks[Symbol.asyncIterator]()
    .return?.()
    .catch(() => {});
  const advice = 'simulate a store whose `save` returns an array or is a generator';
  throw new InvalidOptionError('store', `has a \`save\` that is asynchronous; ${advice}`);
}

function decode(chunks: readonly Uint8Array[]): { state: unknown; work: unknown[] } {
  const work: unknown[] = [];
  const loader = new StateLoader(undefined, (bytes) => {
    const item = decodeRecord(bytes);
    if (!('id' in item)) return;
    const { dueAtMs, id, kind, name, status, timeMs } = item;
    work.push({ id, kind, name, payload: payloadOf(item), timeMs, dueAtMs, status });
  });
  for (const chunk of chunks) loader.add(chunk);
  const saved = [...loader.takeItems()];
  const { state } = loader.end();
  return { state: loader.hasAllItems ? { saved } : state, work };
}

type Comparison = readonly [path: string, value: unknown, otherValue: unknown];

/** Returns the least deeply nested difference. */
function findDifference(roots: Comparison): Comparison | undefined {
  const queue = [roots];
  const visited = new Set<unknown>();
  for (const comparison of queue) {
    const [path, value, other] = comparison;
    if (Object.is(value, other) || visited.has(value)) continue;
    if (!isObject(value) || !isObject(other) || typeOf(value) !== typeOf(other)) return comparison;
    visited.add(value);
    const [parts, otherParts] = [partsOf(value), partsOf(other)];
    if (parts.length !== otherParts.length) return comparison;
    for (const [i, [accessor, part]] of parts.entries()) {
      const [otherAccessor, otherPart] = otherParts[i] as Part;
      if (accessor !== otherAccessor)
        return [`entry ${i} of ${path}`, path + accessor, path + otherAccessor];
      queue.push([path + accessor, part, otherPart]);
    }
  }
  return undefined;
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
const typeOf = (object: object): string => Object.prototype.toString.call(object);

/** A value inside an object, and the expression that accesses it, such as `.name` or `[0]`. */
type Part = readonly [accessor: string, value: unknown];

function partsOf(object: object): Part[] {
  if (object instanceof Date) return [['.getTime()', object.getTime()]];
  if (object instanceof ArrayBuffer) return partsOf(new Uint8Array(object));
  if (object instanceof DataView) return partsOf(object.buffer);
  if (!(Symbol.iterator in object))
    return Object.entries(object).map(([key, value]) => [propertyPath(key), value]);
  const items = [...(object as Iterable<unknown>)];
  if (object instanceof Map)
    return (items as [unknown, unknown][]).map(([key, value]) => [`.get(${show(key)})`, value]);
  return items.map((item, i) => [`${object instanceof Set ? '.values()' : ''}[${i}]`, item]);
}
