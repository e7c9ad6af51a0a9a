/**
 * Reads a log's decided values in slot order, without modifying the log. A first scan locates the
 * values and a second scan streams them, so that only their locations have to stay in memory.
 * Each scan visits one *write group* at a time: a list of records that were written together.
 */
import {
  CorruptionError,
  InvalidOptionError,
  LogTruncatedError,
  OverloadedError,
  type Slot,
} from '@rsl/core';
import {
  checkOptionNames,
  type DecidedLog,
  type OptionNames,
  type OutcomesRecord,
  type Value,
} from '@rsl/core/protocol';
import { SlotLocations } from './slot-locations.ts';
import type {
  InspectableLog,
  InspectedWriteGroup,
  InspectedRecord,
  InspectedValue,
  InspectedStore,
  LogReport,
} from './report.ts';

/** The maximum total size of out-of-order values to buffer while waiting for an earlier slot. */
const reorderBytesMax = 256 * 1024 * 1024;

/** Options for reading the decided values of a log. */
export interface DecidedLogOptions {
  /** The group to read. Required if the log holds several groups (else `RSL_INVALID_OPTION`). */
  readonly group?: string;
  /** Reports the progress of the scan that opens the log. */
  readonly onProgress?: ((bytes: number, bytesTotal: number) => void) | undefined;
}

type ValueConsumer = (slot: Slot, value: Value) => void | Promise<void>;

const optionNames: OptionNames<DecidedLogOptions> = { group: true, onProgress: true };

/** Opens the decided prefix of `log`. */
export async function readDecidedLog(
  log: InspectableLog,
  options: DecidedLogOptions,
): Promise<DecidedLog> {
  checkOptionNames(options, optionNames);
  const scan = await scanValues(log, options);
  return new ScannedLog(log, scan, scan.knownThrough);
}

export interface ValueScanResult {
  readonly identity: LogReport['identity'];
  readonly store: InspectedStore;
  readonly locations: SlotLocations;
  /** Includes the records of truncated slots that are still in the log. */
  readonly outcomes: readonly OutcomesRecord[];
  /** Every slot up to this one is known to be decided. */
  readonly knownThrough: Slot;
}

/**
 * Runs the first scan, which locates the values. Passes the Paxos group's records to `visit`, which
 * must forget all earlier records when it gets an `owner-deleted` record.
 */
export async function scanValues(
  log: InspectableLog,
  { group, onProgress }: DecidedLogOptions,
  visit: (record: InspectedRecord['record']) => void = () => {},
): Promise<ValueScanResult> {
  let locations = new SlotLocations();
  let outcomes: OutcomesRecord[] = [];
  let hasDeletion = false;
  const { damage, damageCount, identity, stores } = await log.inspect({
    onProgress,
    visit: (writeGroup) => {
      for (const { group: recordGroup, offset, record } of writeGroup.records) {
        if (group !== undefined && recordGroup !== group) continue;
        if (record.kind === 'vote' || record.kind === 'decided')
          locations.add(record.slot, writeGroup.file, offset, record.kind === 'decided');
        else if (record.kind === 'outcomes') outcomes.push(record);
        // Later records with this name belong to a new group.
        else if (record.kind === 'owner-deleted')
          [locations, outcomes, hasDeletion] = [new SlotLocations(), [], true];
        visit(record);
      }
    },
  });
  // Tolerate damage at the end of the log, because the decided slots before it are still correct.
  // A corrupt value fails only a read of its slot, unless it may hide damage that is not listed.
  const isAllListed = damageCount === damage.length;
  const firstDamage = damage.find(
    ({ isAtTail, slot }) => !isAtTail && (slot === undefined || !isAllListed),
  );
  if (firstDamage !== undefined) {
    throw new CorruptionError(firstDamage.file, firstDamage.offset, firstDamage.problem);
  }
  const store = selectStore(log.location, stores, group);
  if (group === undefined && hasDeletion) {
    // The scan has mixed the one remaining group with deleted ones.
    visit({ kind: 'owner-deleted' });
    return scanValues(log, { group: store.group, onProgress }, visit);
  }
  let knownThrough = Math.max(store.decidedThrough, store.firstSlot - 1);
  while (locations.hasDecidedRecord(knownThrough + 1)) knownThrough += 1;
  return { identity, store, locations, outcomes, knownThrough };
}

function selectStore(
  directory: string,
  stores: readonly InspectedStore[],
  group: string | undefined,
): InspectedStore {
  const [store, other] = stores.filter((entry) => group === undefined || entry.group === group);
  if (store !== undefined && other === undefined) return store;
  const names = stores.map((entry) => entry.group).join(', ');
  throw new InvalidOptionError('group', `specify one of the groups in ${directory}: ${names}`);
}

/** Visits the votes and decided values of `replicaGroup`. */
function forEachSlotValue(
  { records }: InspectedWriteGroup,
  replicaGroup: string,
  visit: (value: InspectedValue, offset: number) => void,
): void {
  for (const { group, offset, record } of records) {
    if (group !== replicaGroup) continue;
    if (record.kind === 'vote' || record.kind === 'decided') visit(record, offset);
  }
}

export class ScannedLog implements DecidedLog {
  readonly location: string;
  readonly decidedThrough: Slot;
  readonly outcomes: readonly OutcomesRecord[];
  readonly #log: InspectableLog;
  readonly #store: InspectedStore;
  readonly #locations: SlotLocations;

  constructor(
    log: InspectableLog,
    { store, locations, outcomes }: ValueScanResult,
    decidedThrough: Slot,
  ) {
    this.location = log.location;
    this.#log = log;
    this.#store = store;
    this.#locations = locations;
    this.decidedThrough = decidedThrough;
    this.outcomes = outcomes.filter(({ slot }) => slot >= store.firstSlot);
  }

  /** The group's name, as given in the replica's options. */
  get name(): string {
    return this.#store.group;
  }

  get replica(): number {
    return this.#store.replica;
  }

  get membership() {
    return this.#store.configuration;
  }

  get firstMembership() {
    // The replica may have accepted a group that was never created, and then joined another.
    const { creation } = this.#store;
    return creation?.group === this.group ? creation : undefined;
  }

  /** The group's ID, as recorded in its membership. */
  get group(): string | undefined {
    return (this.#store.configuration ?? this.#store.creation)?.group;
  }

  get firstSlot(): Slot {
    return this.#store.firstSlot;
  }

  get divergence() {
    return this.#store.divergence;
  }

  get skippedSlots(): readonly Slot[] {
    return this.#store.skippedSlots;
  }

  async read(from: Slot, to: Slot, consume: ValueConsumer): Promise<void> {
    if (from < this.firstSlot) throw new LogTruncatedError(from, this.firstSlot);
    if (to > this.decidedThrough) {
      const problem = `slot ${to} is not known to be decided in ${this.location}`;
      throw new InvalidOptionError('to', problem);
    }
    const buffer = new ReorderBuffer(from, to, consume);
    await this.#log.inspect({
      visit: async (writeGroup) => {
        forEachSlotValue(writeGroup, this.name, (value, offset) => {
          const { slot } = value;
          if (slot < from || slot > to) return;
          if (this.#locations.isLocatedAt(slot, writeGroup.file, offset))
            buffer.add(value, writeGroup.file, offset);
        });
        await buffer.flush();
      },
    });
    if (buffer.corruption !== undefined) throw buffer.corruption;
    // If a slot is missing now, a running replica must have truncated it since the first scan.
    if (buffer.nextSlot <= to) throw new LogTruncatedError(buffer.nextSlot, buffer.nextSlot + 1);
  }
}

/** Accepts values in log order and emits them in slot order. */
class ReorderBuffer {
  nextSlot: Slot;
  /** The first corrupt value. It is not thrown, because a scan lists such errors and goes on. */
  corruption: CorruptionError | undefined;
  readonly #to: Slot;
  readonly #consume: ValueConsumer;
  readonly #buffered = new Map<Slot, Value>();
  #bytes = 0;

  constructor(from: Slot, to: Slot, consume: ValueConsumer) {
    this.nextSlot = from;
    this.#to = to;
    this.#consume = consume;
  }

  add({ checksum, slot, value }: InspectedValue, file: string, offset: number): void {
    if (this.corruption !== undefined) return;
    if (value === undefined) {
      const problem = `the value of slot ${slot} fails its checksum`;
      this.corruption = new CorruptionError(file, offset, problem);
      return;
    }
    this.#bytes += value.length;
    if (this.#bytes > reorderBytesMax) {
      const problem = `buffered over ${reorderBytesMax} bytes before finding slot ${this.nextSlot}`;
      throw new OverloadedError('reorderBytesMax', problem);
    }
    this.#buffered.set(slot, { bytes: Uint8Array.from(value), checksum });
  }

  async flush(): Promise<void> {
    for (; this.nextSlot <= this.#to; this.nextSlot += 1) {
      const value = this.#buffered.get(this.nextSlot);
      if (value === undefined) return;
      this.#buffered.delete(this.nextSlot);
      this.#bytes -= value.bytes.length;
      await this.#consume(this.nextSlot, value);
    }
  }
}
