/**
 * Inspects a persistent-memory (NVM) log, which is a ring buffer of records, and produces the same
 * kind of report as for a file log. The scan continues past any damage.
 */
import { checkOptionNames, type LogRecord } from '@rsl/core/protocol';
import { type ByteView, compareFileIds, DamageList } from '@rsl/storage';
import type { InspectedRecord, InspectLogOptions, LogReport } from '@rsl/storage/inspect';
import { type LostSlots, StoreSummary } from '@rsl/storage/inspect';
import { type MetadataArea, readMetadataArea } from './metadata-area.ts';
import type { NativeLog } from './native-log.ts';
import { ballotOf, isSlotRecord, type RecordHeader, readRecord, storedValueOf } from './record.ts';
import { forEachRecord, forEachRestoredRecord, readChunks, splitAtGaps } from './scan.ts';
import { findChangedModules, readShutdownCounts } from './shutdown-counts.ts';
import { fileIdOfPath } from './temp-file.ts';

export async function inspectRing(
  path: string,
  log: NativeLog,
  options: InspectLogOptions,
): Promise<LogReport> {
  checkOptionNames(options, { visit: true, onProgress: true });
  const report = await new RingInspector(path, log, options, new Set()).run();
  const lostSlots = new Set(report.stores.flatMap(({ lost }) => lost.map(({ slot }) => slot)));
  // If any value is corrupt, scan again, because an earlier record may hold an intact copy.
  return lostSlots.size === 0 ? report : new RingInspector(path, log, {}, lostSlots).run();
}

class RingInspector {
  readonly #path: string;
  readonly #log: NativeLog;
  readonly #options: InspectLogOptions;
  readonly #metadata: MetadataArea;
  readonly #summary: StoreSummary;
  readonly #damage = new DamageList();
  #batch: InspectedRecord[] = [];
  #batchCount = 0;
  /** The start of the current unreadable range, or undefined while records are readable. */
  #unreadableFrom: number | undefined;

  constructor(path: string, log: NativeLog, options: InspectLogOptions, lostSlots: LostSlots) {
    this.#path = path;
    this.#log = log;
    this.#options = options;
    this.#metadata = readMetadataArea(log, path);
    const { identity } = this.#metadata;
    const { firstSlot, tail: position } = log.readState();
    const copyStatus = compareFileIds(identity.origin, fileIdOfPath(path));
    const copied = copyStatus === 'copied';
    this.#summary = new StoreSummary({ ...identity, firstSlot, position, copied }, lostSlots);
    if (identity.lostTail !== undefined) this.#summary.acceptor.applyLostTail(identity.lostTail);
  }

  async run(): Promise<LogReport> {
    const { head, tail } = this.#log.readState();
    const onRecord = this.#onRecord.bind(this);
    for (const record of this.#metadata.records) this.#addMetadata(record, head);
    await this.#flush(head);
    for (const { from, to, gap } of splitAtGaps({ head, tail }, this.#metadata.identity.gaps)) {
      if (gap !== undefined) {
        // The records in a gap were lost. Visit the metadata records that replace them.
        forEachRestoredRecord(gap, onRecord);
        await this.#flush(from);
        continue;
      }
      for (const { memory, bytes, position } of readChunks(this.#log, from, to)) {
        if (memory === undefined) {
          this.#unreadableFrom ??= position;
          continue;
        }
        forEachRecord(memory, bytes, position, onRecord);
        await this.#flush(position);
        this.#options.onProgress?.(position + bytes - head, tail - head);
      }
    }
    return this.#toReport(tail);
  }

  #onRecord(memory: ByteView, header: RecordHeader, position: number): void {
    if (this.#unreadableFrom !== undefined)
      this.#damage.add(this.#path, this.#unreadableFrom, `unreadable up to position ${position}`);
    this.#unreadableFrom = undefined;
    if (isSlotRecord(header)) return this.#addValue(memory, header, position);
    const record = header.isValueCorrupt ? undefined : readRecord(memory, header);
    if (record === undefined) return this.#damage.add(this.#path, position, 'corrupt record');
    // Skip promises from before the store ID last changed, which made the replica a new acceptor.
    const { positionAtIdChange } = this.#metadata.identity;
    if (record.kind !== 'promise' || position >= positionAtIdChange)
      this.#addMetadata(record, position);
  }

  #addMetadata(record: LogRecord, position: number): void {
    if (record.kind === 'vote' || record.kind === 'decided') return;
    this.#summary.acceptor.metadata.apply(record);
    this.#add(record, position);
  }

  #addValue(memory: ByteView, header: RecordHeader, position: number): void {
    const { checksum, isValueCorrupt, length: bytes, slot } = header;
    const { decidedAtIdChange, positionAtIdChange } = this.#metadata.identity;
    const ballot = ballotOf(memory, header);
    // A vote cast before the store ID changed implies no promise. It remains valid only if its slot
    // was decided by then.
    const isFormerVote = ballot !== undefined && position < positionAtIdChange;
    if (!isFormerVote || slot <= decidedAtIdChange)
      this.#summary.applyValue(slot, ballot, /* raisesPromise */ !isFormerVote, isValueCorrupt);
    if (isValueCorrupt)
      this.#damage.add(this.#path, position, `the value of slot ${slot} fails its checksum`, slot);
    const kind = ballot === undefined ? 'decided' : 'vote';
    const value = isValueCorrupt ? undefined : storedValueOf(memory, header);
    this.#add({ kind, slot, ballot, bytes, checksum, value }, position);
  }

  #add(record: InspectedRecord['record'], offset: number): void {
    this.#batch.push({ record, offset, group: this.#metadata.identity.group, copied: false });
  }

  /**
   * Passes the collected records to the visitor. Unlike a file log, the ring does not record where
   * an append ends, so the records are grouped by chunk instead of by append.
   */
  async #flush(offset: number): Promise<void> {
    const records = this.#batch;
    if (records.length === 0) return;
    this.#batch = [];
    this.#batchCount += 1;
    await this.#options.visit?.({ file: this.#path, offset, number: this.#batchCount, records });
  }

  #toReport(tail: number): LogReport {
    const { group, replica, store, successor, shutdownCounts } = this.#metadata.identity;
    const { formatVersion: format } = this.#log.readState();
    const [file, offset] = [this.#path, this.#unreadableFrom];
    const problem = `the log has lost its tail: it was durable through position ${tail}`;
    const tailDamage = offset === undefined ? [] : [{ file, offset, problem, isAtTail: true }];
    return {
      directory: file,
      usedBy: undefined,
      mayHaveLostWrites: findChangedModules(shutdownCounts, readShutdownCounts('/sys')).length > 0,
      identity: { format, group, replica, store, formerly: [], ...(successor && { successor }) },
      isShared: false,
      segments: [],
      spares: { files: 0, bytes: 0 },
      tail: { file, offset: offset ?? tail, torn: false },
      stores: [this.#summary.toReport()],
      damage: [...this.#damage.list, ...tailDamage],
      damageCount: this.#damage.count + tailDamage.length,
    };
  }
}
