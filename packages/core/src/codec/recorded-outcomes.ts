/**
 * Encodes `outcomes` log records, and collects those of a log. A record says what executing some
 * consecutive slots produced. Fields are little-endian.
 *
 *    0  u32  generation. Only the records of a log's highest generation apply.
 *    4  u64  the last slot
 *   12  u8   the length of the next field
 *   13  …    the JavaScript runtime and the processor that executed the slots, as text
 *    …  …    u32 per slot, ending with the last: the checksum of the slot's outcomes, never 0
 */
import type { OutcomesRecord } from '../paxos/log-record.ts';
import type { Slot } from '../paxos/slot.ts';
import { ByteReader, ByteWriter } from './bytes.ts';

/** The outcomes of consecutive slots, of which `last` is the last. */
export interface OutcomeRun {
  last: Slot;
  readonly checksums: number[];
  readonly jsRuntime: string;
}

/** The JavaScript runtime and the processor that executed the slots `(after, through]`. */
interface RuntimeRange {
  readonly after: Slot;
  through: Slot;
  readonly jsRuntime: string;
}

/** The contents of a log's `outcomes` records. Survives structured cloning. */
export interface RecordedOutcomes {
  readonly generation: number;
  /** The highest `slot` of any record, or 0. */
  readonly through: Slot;
  /** The checksum of each slot, in pages of `slotsPerPage`. 0 if none is recorded. */
  readonly pages: ReadonlyMap<number, Uint32Array>;
  readonly runtimeRanges: readonly RuntimeRange[];
}

export const noOutcomes: RecordedOutcomes = {
  generation: 0,
  through: 0,
  pages: new Map(),
  runtimeRanges: [],
};

const headerBytes = 13;
export const slotsPerPage = 1_024;

/** The log retains the record until both its slots and `retainThrough` are truncated. */
export function encodeOutcomes(
  generation: number,
  { checksums, jsRuntime, last }: OutcomeRun,
  retainThrough: Slot,
): OutcomesRecord {
  const out = new ByteWriter();
  out.u32(generation);
  out.u64(last);
  out.shortText(jsRuntime);
  for (const checksum of checksums) out.u32(checksum);
  return { kind: 'outcomes', slot: Math.max(last, retainThrough), bytes: out.copy() };
}

/** Returns the recorded checksum of the outcomes of `slot`, or 0 if there is none. */
export const recordedChecksumOf = ({ pages }: RecordedOutcomes, slot: Slot): number =>
  pages.get(Math.floor(slot / slotsPerPage))?.[slot % slotsPerPage] ?? 0;

/** Returns the runtime that produced the recorded outcomes of `slot`, or '' if there are none. */
export const recordedRuntimeOf = ({ runtimeRanges }: RecordedOutcomes, slot: Slot): string =>
  runtimeRanges.findLast(({ after, through }) => after < slot && slot <= through)?.jsRuntime ?? '';

/** Returns the range that includes the last recorded slot, if there is one. */
export const newestRecordedRange = (outcomes: RecordedOutcomes): RuntimeRange | undefined =>
  outcomes.runtimeRanges.toSorted((a, b) => a.through - b.through).at(-1);

/** True for a record that only starts a generation. */
export const hasNoSlots = ({ bytes }: OutcomesRecord): boolean =>
  bytes.length === headerBytes + (bytes[headerBytes - 1] ?? 0);

/** Folds records, in any order, into `RecordedOutcomes`. */
export class OutcomeCollector {
  #generation = 0;
  #through: Slot = 0;
  #pages = new Map<number, Uint32Array>();
  #runtimeRanges: RuntimeRange[] = [];

  /** Ignores a malformed record, which only leaves its slots unverified. */
  add({ bytes, slot }: OutcomesRecord): void {
    const count = (bytes.length - headerBytes - (bytes[headerBytes - 1] ?? 0)) / 4;
    if (!Number.isInteger(count) || count < 0) return;
    const reader = new ByteReader(bytes);
    const generation = reader.u32();
    const last = Number(reader.big64());
    if (generation < this.#generation || last > slot || count > last) return;
    if (generation > this.#generation) this.#startGeneration(generation);
    this.#through = Math.max(this.#through, slot);
    const jsRuntime = reader.shortText();
    if (count > 0) this.#addRange({ after: last - count, through: last, jsRuntime });
    for (let next = last - count + 1; next <= last;) {
      const index = Math.floor(next / slotsPerPage);
      let page = this.#pages.get(index);
      if (page === undefined) this.#pages.set(index, (page = new Uint32Array(slotsPerPage)));
      const start = next % slotsPerPage;
      const end = Math.min(slotsPerPage, start + last + 1 - next);
      for (let i = start; i < end; i += 1) page[i] = reader.u32();
      next += end - start;
    }
  }

  /** Frees the pages that hold only slots below `before`. */
  truncate(before: Slot): void {
    for (const index of this.#pages.keys())
      if ((index + 1) * slotsPerPage <= before) this.#pages.delete(index);
    this.#runtimeRanges = this.#runtimeRanges.filter(({ through }) => through >= before);
  }

  get outcomes(): RecordedOutcomes {
    const [pages, runtimeRanges] = [this.#pages, this.#runtimeRanges];
    return { generation: this.#generation, through: this.#through, pages, runtimeRanges };
  }

  #startGeneration(generation: number): void {
    this.#generation = generation;
    this.#pages = new Map();
    this.#runtimeRanges = [];
  }

  #addRange(range: RuntimeRange): void {
    const previous = this.#runtimeRanges.at(-1);
    if (previous?.through === range.after && previous.jsRuntime === range.jsRuntime)
      previous.through = range.through;
    else this.#runtimeRanges.push(range);
  }
}
