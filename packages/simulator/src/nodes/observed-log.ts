/**
 * Watches the calls between a node and its real log, and remembers what the log has confirmed as
 * durable. At each start, checks that the log still has all of it.
 */
import type { Ballot, Factory, Slot, StoreId } from '@rsl/core';
import type { LogInfo, LogRecord, LogStore, OutcomesRecord, StoredValue } from '@rsl/core/protocol';
import {
  compareBallots,
  formatBallot,
  higherBallot,
  OutcomeCollector,
  zeroBallot,
} from '@rsl/core/protocol';
import { valueBytesOf } from '@rsl/testing/internal';
import { check } from '../checkers/check.ts';

/** What a log holds, according to its records. */
class LogContents {
  values = new Map<Slot, StoredValue>();
  /** The slots whose outcomes are recorded. */
  recordedSlots = new Set<Slot>();
  promise: Ballot = zeroBallot;
  configuration = 0;
  decidedThrough: Slot = 0;
  leaseMs = 0;
  lastSlot: Slot = 0;

  apply(record: LogRecord): void {
    if (record.kind === 'promise') this.promise = higherBallot(this.promise, record.ballot);
    else if (record.kind === 'configuration') this.configuration = record.membership.number;
    else if (record.kind === 'decided-through') this.decidedThrough = record.slot;
    else if (record.kind === 'lease') this.leaseMs = Math.max(this.leaseMs, record.leaseMs);
    else if (record.kind === 'outcomes') for (const s of slotsOf(record)) this.recordedSlots.add(s);
    const stored = storedValueOf(record);
    if (stored === undefined) return;
    this.lastSlot = Math.max(this.lastSlot, stored.slot);
    this.promise = higherBallot(this.promise, stored.ballot ?? zeroBallot);
    const previous = this.values.get(stored.slot);
    if (previous === undefined || previous.ballot !== undefined || stored.ballot === undefined)
      this.values.set(stored.slot, stored);
  }

  /** A log with a new store ID is not bound by its earlier promises and undecided votes. */
  forgetVotes(): void {
    this.promise = zeroBallot;
    for (const { ballot, slot } of this.values.values())
      if (ballot !== undefined && slot > this.decidedThrough) this.values.delete(slot);
  }
}

/** How an `ObservedLog` reports to the process that uses it. */
export interface LogEvents {
  isAlive(): boolean;
  enter<T>(run: () => T): T;
  beforeAppend(records: readonly LogRecord[]): void;
  /** Called once for each record that is known to be durable. */
  persisted(record: LogRecord): void;
  truncating(before: Slot): void;
  /** Runs a check without throwing into the code under test. */
  guard(run: () => void): void;
}

/** Each instance describes one log directory, across restarts. */
export class ObservedLog {
  /** The log's random ID. Undefined until it has been recovered for the first time. */
  store: StoreId | undefined;
  firstSlot: Slot = 1;
  position = 0;
  /** True if the replica has promised or voted since it last started or changed configuration. */
  isVoting = false;
  #contents = new LogContents();
  /** The appends that were not confirmed. After a crash or a failure, the log may have them. */
  #unconfirmed: (readonly LogRecord[])[] = [];
  #isChangingStore = false;
  #damageCount = 0;
  #damageCountAtLastStart = 0;
  /** True if a fault has done damage that the log is not required to repair. */
  mayBeBeyondRepair = false;
  /** The values that a fault makes the log return in place of the real ones. */
  readonly alteredValues = new Map<Slot, StoredValue['value']>();

  get values(): ReadonlyMap<Slot, StoredValue> {
    return this.#contents.values;
  }

  hasOutcomesOf(slot: Slot): boolean {
    return this.#contents.recordedSlots.has(slot);
  }

  get lastSlot(): Slot {
    return this.#contents.lastSlot;
  }

  get decidedThrough(): Slot {
    return this.#contents.decidedThrough;
  }

  /** The number of the latest configuration in the log, or 0 if it has none. */
  get configuration(): number {
    return this.#contents.configuration;
  }

  get leaseMs(): number {
    return this.#contents.leaseMs;
  }

  get pendingAppends(): readonly (readonly LogRecord[])[] {
    return this.#unconfirmed;
  }

  get pendingBytes(): number {
    return this.#unconfirmed.reduce((bytes, records) => bytes + valueBytesOf(records), 0);
  }

  /** True if a fault has ever damaged the files. */
  get wasDamaged(): boolean {
    return this.#damageCount > 0;
  }

  /** True if the files were damaged after the last successful start began. */
  get hasNewDamage(): boolean {
    return this.#damageCount > this.#damageCountAtLastStart;
  }

  /** Excuses the next start from returning every value. */
  recordDamage(): void {
    this.#damageCount += 1;
  }

  /** Returns the description of a copy of the log's files that is taken now. */
  copy(): ObservedLog {
    const copy = new ObservedLog();
    const { firstSlot, mayBeBeyondRepair, position, store } = this;
    Object.assign(copy, { firstSlot, mayBeBeyondRepair, position, store });
    Object.assign(copy.#contents, this.#contents, { values: new Map(this.values) });
    copy.#contents.recordedSlots = new Set(this.#contents.recordedSlots);
    copy.#isChangingStore = this.#isChangingStore;
    copy.#damageCount = this.#damageCount;
    copy.#damageCountAtLastStart = this.#damageCountAtLastStart;
    return copy;
  }

  observe(factory: Factory<LogStore>, on: LogEvents): Factory<LogStore> {
    return {
      ...factory,
      open: async (context) => {
        const damageCount = this.#damageCount;
        const log = await factory.open(context);
        return {
          recover: async (visit) => {
            const info = await this.#recover(log, visit, on);
            if (on.isAlive()) this.#damageCountAtLastStart = damageCount;
            return info;
          },
          append: (records, done) => this.#append(log, records, done, on),
          ...(log.probe && {
            probe: (done, mayReuseWrite) =>
              log.probe?.((error) => (on.isAlive() ? done(error) : undefined), mayReuseWrite),
          }),
          ...(log.ioProgress && { ioProgress: log.ioProgress.bind(log) }),
          read: async (...range) => (await log.read(...range)).map((stored) => this.#alter(stored)),
          changeStoreId: () => this.#changeStoreId(log, on),
          ...(log.hasDiscardedStore && { hasDiscardedStore: log.hasDiscardedStore.bind(log) }),
          truncate: (before) => {
            if (on.isAlive()) this.#truncate(before, on);
            log.truncate(before);
          },
          leaveSpaceForSnapshots: (volume, bytes) => log.leaveSpaceForSnapshots?.(volume, bytes),
          // A checker's call of `status` leads here, and may make the log poll its disk.
          info: () => on.enter(() => log.info()),
          close: () => log.close(),
        };
      },
    };
  }

  #append(log: LogStore, ...[records, done, on]: [...Parameters<LogStore['append']>, LogEvents]) {
    if (on.isAlive()) on.beforeAppend(records);
    if (on.isAlive()) this.#unconfirmed.push(records);
    log.append(records, (error) => {
      if (!on.isAlive()) return;
      if (error === undefined || error.code === 'RSL_STORAGE_FULL')
        this.#unconfirmed.splice(this.#unconfirmed.indexOf(records), 1);
      if (error === undefined) {
        this.position = log.info().position;
        for (const record of records) {
          this.#contents.apply(record);
          on.persisted(record);
          if (record.kind === 'promise' || record.kind === 'vote') this.isVoting = true;
          else if (record.kind === 'configuration') this.isVoting = false;
        }
      }
      done(error);
    });
  }

  #truncate(before: Slot, on: LogEvents): void {
    on.truncating(before);
    this.firstSlot = Math.max(this.firstSlot, before);
    // Do not count up to `before`, which may be trillions of slots ahead in a restored group.
    for (const slot of this.values.keys()) if (slot < before) this.#contents.values.delete(slot);
    const { recordedSlots } = this.#contents;
    for (const slot of recordedSlots) if (slot < before) recordedSlots.delete(slot);
  }

  async #changeStoreId(log: LogStore, on: LogEvents): Promise<StoreId> {
    this.#isChangingStore ||= on.isAlive();
    const store = await log.changeStoreId();
    if (!on.isAlive()) return store;
    this.#isChangingStore = false;
    this.store = store;
    this.isVoting = false;
    this.#contents.forgetVotes();
    return store;
  }

  async #recover(log: LogStore, visit: (record: LogRecord) => void, on: LogEvents) {
    const recovered = new LogContents();
    const keys = new Set<string>();
    const info = await log.recover((record) => {
      recovered.apply(withOwnBytes(record));
      keys.add(keyOf(record));
      const value = 'slot' in record ? this.alteredValues.get(record.slot) : undefined;
      visit(value === undefined ? record : withValue(record, value));
    });
    if (!on.isAlive()) return info;
    this.isVoting = false;
    const isNewStore = this.#isChangingStore && info.store !== this.store;
    if (isNewStore) this.#contents.forgetVotes();
    // A log may discard what it cannot read, if a snapshot covers it.
    if (info.firstSlot > this.firstSlot) this.#truncate(info.firstSlot, on);
    on.guard(() => this.#checkRecovery(recovered, info));
    const survivors = this.#unconfirmed.flat().filter((record) => keys.has(keyOf(record)));
    this.#unconfirmed = [];
    this.#isChangingStore = false;
    // A recovered vote that was cast under an earlier store ID is not a promise.
    if (!isNewStore) for (const record of survivors) this.#contents.apply(record);
    recovered.promise = this.#contents.promise;
    this.#contents = recovered;
    this.firstSlot = info.firstSlot;
    this.position = info.position;
    this.store = info.store;
    if (!isNewStore) for (const record of survivors) on.persisted(record);
    return info;
  }

  #checkRecovery(recovered: LogContents, info: LogInfo): void {
    const confirmed = this.#contents;
    const expectKept = (isKept: boolean, what: () => string): void =>
      check(isKept, () => `the log with store ID ${this.store} lost ${what()}`);
    if (this.store === undefined) return;
    expectKept(info.store === this.store || this.#isChangingStore, () => 'that ID');
    const isPromiseKept = compareBallots(recovered.promise, confirmed.promise) >= 0;
    expectKept(isPromiseKept, () => `its promise of ${formatBallot(confirmed.promise)}`);
    expectKept(recovered.configuration >= confirmed.configuration, () => 'its configuration');
    expectKept(recovered.leaseMs >= confirmed.leaseMs, () => 'its longest lease');
    expectKept(info.position >= this.position, () => `its writes up to number ${this.position}`);
    for (const slot of confirmed.recordedSlots) {
      const isExcused = this.hasNewDamage || slot < this.firstSlot;
      expectKept(recovered.recordedSlots.has(slot) || isExcused, () => `the outcomes of ${slot}`);
    }
    for (const { ballot, slot, value } of confirmed.values.values()) {
      if (slot < this.firstSlot) continue;
      const found = recovered.values.get(slot);
      const isSameValue = found?.value.checksum === value.checksum;
      const isNewer =
        found !== undefined &&
        ballot !== undefined &&
        (found.ballot === undefined || compareBallots(found.ballot, ballot) > 0);
      // After damage, the log need not have a value, as long as it does not deny the vote.
      const isAdmitted =
        ballot === undefined || info.damaged.has(slot) || slot <= (info.lostTail?.through ?? 0);
      const isExcused = this.hasNewDamage && (isAdmitted || slot <= confirmed.decidedThrough);
      expectKept(isSameValue || isNewer || isExcused, () => `its value for slot ${slot}`);
    }
  }

  #alter(stored: StoredValue): StoredValue {
    const value = this.alteredValues.get(stored.slot);
    return value === undefined ? stored : { ...stored, value };
  }
}

function storedValueOf(record: LogRecord): StoredValue | undefined {
  if (record.kind === 'vote') return { slot: record.slot, ...record.vote };
  if (record.kind !== 'decided') return undefined;
  return { slot: record.slot, ballot: undefined, value: record.value };
}

function slotsOf(record: OutcomesRecord): Slot[] {
  const collector = new OutcomeCollector();
  collector.add(record);
  return collector.outcomes.runtimeRanges.flatMap(({ after, through }) =>
    Array.from({ length: through - after }, (_, i) => through - i),
  );
}

function withValue(record: LogRecord, value: StoredValue['value']): LogRecord {
  if (record.kind === 'vote') return { ...record, vote: { ...record.vote, value } };
  return record.kind === 'decided' ? { ...record, value } : record;
}

/** The bytes of a recovered value are valid only while it is visited. */
function withOwnBytes(record: LogRecord): LogRecord {
  const value = storedValueOf(record)?.value;
  return value ? withValue(record, { ...value, bytes: Uint8Array.from(value.bytes) }) : record;
}

/** Identifies a record among those that a log recovers. */
function keyOf(record: LogRecord): string {
  if (record.kind === 'vote') return `vote ${record.slot} ${formatBallot(record.vote.ballot)}`;
  if (record.kind === 'promise') return `promise ${formatBallot(record.ballot)}`;
  if (record.kind === 'configuration') return `configuration ${record.membership.number}`;
  return 'slot' in record ? `${record.kind} ${record.slot}` : record.kind;
}
