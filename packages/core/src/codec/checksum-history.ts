/**
 * Running checksums of the slots that a replica has executed, which members compare to detect
 * divergence. ZooKeeper's digest check (ZOOKEEPER-3150) is the source of the idea.
 *
 * Replicas are rarely at the same slot, so each keeps its checksums at several earlier slots: the
 * last 64 slots, the last 64 multiples of 16, the last 64 multiples of 256, and so on. Two such
 * histories share slots even if one replica is millions of slots behind the other.
 */
import { put32, u32At } from '@rsl/bytes';
import type { Slot } from '../paxos/slot.ts';
import type { ByteReader, ByteWriter } from './bytes.ts';

/** Two running checksums. Each is the sum, modulo 2^32, of one hash per slot. */
export interface Checksums {
  /** The checksum of the decided values. A difference means that the logs differ. */
  readonly values: number;
  /**
   * The checksum of what execution produced: errors, a sample of results, the machine's
   * `Release.slotChecksum` if it has one, and which slots an operator chose to skip.
   */
  readonly outcomes: number;
}

/** The result of comparing two histories at the slots that both retain. */
export interface Comparison {
  /** The comparison covers only the slots after this one. 0 if it covers the whole log. */
  readonly comparedAfter: Slot;
  /** The last shared slot up to which no checksum differs. */
  readonly equalThrough: Slot;
  /** The shared slot that shows a difference. For checksums, the first such slot. */
  readonly difference:
    | {
        readonly slot: Slot;
        readonly subject: keyof Checksums | 'state';
        /** The last slot that is not suspect. By default, the last one known to be equal. */
        readonly suspectAfter?: Slot;
      }
    | undefined;
}

/** The history has one level per stride. A level retains the latest multiples of its stride. */
const strides = [1, 16, 256, 4_096, 65_536] as const;
const entriesPerLevel = 64;
const entryBytes = 8;
const historyBytes = strides.length * entriesPerLevel * entryBytes;

/** Mixes a 32-bit `value` into `hash`. For a given `hash`, no two values give the same result. */
export function mixHash(hash: number, value: number): number {
  const product = Math.imul((hash + 0x7f4a_7c15) ^ value, 0x9e37_79b1);
  const mixed = Math.imul(product ^ (product >>> 15), 0x85eb_ca6b);
  return mixed ^ (mixed >>> 13);
}

const offsetOf = (level: number, multiple: number): number =>
  (level * entriesPerLevel + (multiple % entriesPerLevel)) * entryBytes;

export class ChecksumHistory {
  /** One ring buffer per level. Each entry holds `values` and `outcomes`, as little-endian u32. */
  #entries: Uint8Array = new Uint8Array(historyBytes);
  #values = 0;
  #outcomes = 0;
  /**
   * True if the sums include the whole log. False if `restart` reset them to zero at slot `from`.
   * Replicas can then compare only how much the sums change between two slots.
   */
  isComplete = true;
  /** The history starts at this slot: 0, or the slot of the last `restart`. */
  from: Slot = 0;
  through: Slot = 0;

  /** The sums after slot `through`, or undefined unless they cover the whole log. */
  get latest(): Checksums | undefined {
    if (!this.isComplete) return undefined;
    return { values: this.#values >>> 0, outcomes: this.#outcomes >>> 0 };
  }

  /** Forgets the history and continues after `slot`, from the given sums if they are known. */
  restart(slot: Slot, checksums: Checksums | undefined): void {
    this.isComplete = checksums !== undefined || slot === 0;
    this.#values = checksums?.values ?? 0;
    this.#outcomes = checksums?.outcomes ?? 0;
    this.from = slot;
    this.#record(slot);
  }

  /** Adds the next slot, given the checksum of its value and the hash of its outcomes. */
  add(valueChecksum: number, outcomesHash: number): void {
    const slot = this.through + 1;
    const seed = mixHash(0, slot | 0);
    this.#values = (this.#values + mixHash(seed, valueChecksum)) | 0;
    this.#outcomes = (this.#outcomes + mixHash(seed, outcomesHash)) | 0;
    this.#record(slot);
  }

  /** Returns what `latest` will be after `add` with these arguments. */
  preview(valueChecksum: number, outcomesHash: number): Checksums | undefined {
    if (!this.isComplete) return undefined;
    const seed = mixHash(0, (this.through + 1) | 0);
    const values = (this.#values + mixHash(seed, valueChecksum)) >>> 0;
    return { values, outcomes: (this.#outcomes + mixHash(seed, outcomesHash)) >>> 0 };
  }

  #record(slot: Slot): void {
    this.through = slot;
    for (let level = 0; level < strides.length; level += 1) {
      const stride = strides[level] as number;
      if (slot % stride !== 0) return;
      const offset = offsetOf(level, slot / stride);
      put32(this.#entries, offset, this.#values);
      put32(this.#entries, offset + 4, this.#outcomes);
    }
  }

  /**
   * Compares the checksums at the slots that both histories retain. Returns undefined if there are
   * no such slots.
   */
  compare(other: ChecksumHistory): Comparison | undefined {
    let comparedAfter = this.isComplete && other.isComplete ? 0 : undefined;
    let equalThrough: Slot | undefined;
    let expectedValuesGap = 0;
    let expectedOutcomesGap = 0;
    for (const [slot, offset] of this.#entriesSharedWith(other)) {
      const valuesGap = this.#gapAt(offset, other);
      const outcomesGap = this.#gapAt(offset + 4, other);
      // If either history is incomplete, the gap between the sums at the first shared slot is the
      // baseline. Only a change in that gap is a difference.
      if (comparedAfter === undefined) {
        [comparedAfter, expectedValuesGap, expectedOutcomesGap] = [slot, valuesGap, outcomesGap];
      }
      if (valuesGap !== expectedValuesGap || outcomesGap !== expectedOutcomesGap) {
        const subject = valuesGap === expectedValuesGap ? 'outcomes' : 'values';
        return { comparedAfter, equalThrough: equalThrough ?? 0, difference: { slot, subject } };
      }
      equalThrough = slot;
    }
    if (comparedAfter === undefined || equalThrough === undefined) return undefined;
    return { comparedAfter, equalThrough, difference: undefined };
  }

  agreesAt(slot: Slot, other: ChecksumHistory): boolean {
    const { comparedAfter = slot, equalThrough = 0 } = this.compare(other) ?? {};
    return comparedAfter < slot && slot <= equalThrough;
  }

  #gapAt(offset: number, other: ChecksumHistory): number {
    return (u32At(this.#entries, offset) - u32At(other.#entries, offset)) | 0;
  }

  /** Lists the slots that both histories retain in the same level, in ascending order. */
  #entriesSharedWith(other: ChecksumHistory): [slot: Slot, offset: number][] {
    const from = Math.max(this.from, other.from);
    const newest = Math.max(this.through, other.through);
    const shared: [Slot, number][] = [];
    let through = Math.min(this.through, other.through);
    for (const [level, stride] of strides.entries()) {
      const oldestRetained = Math.floor(newest / stride) - entriesPerLevel + 1;
      const first = Math.max(Math.ceil(from / stride), oldestRetained);
      for (let multiple = Math.floor(through / stride); multiple >= first; multiple -= 1) {
        shared.push([multiple * stride, offsetOf(level, multiple)]);
        through = multiple * stride - 1;
      }
    }
    return shared.reverse();
  }

  write(out: ByteWriter): void {
    out.u8(this.isComplete ? 1 : 0);
    out.u64(this.from);
    out.u64(this.through);
    out.raw(this.#entries);
  }

  /**
   * Decodes a history, or throws RSL_FRAME_INVALID. The result does not support `add` or `latest`.
   */
  static read(reader: ByteReader): ChecksumHistory {
    const history = new ChecksumHistory();
    history.isComplete = reader.u8() === 1;
    history.from = reader.u64();
    history.through = reader.u64();
    history.#entries.set(reader.raw(historyBytes));
    return history;
  }
}
