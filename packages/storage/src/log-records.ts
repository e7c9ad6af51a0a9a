/** Helpers for encoding and replaying log records, independent of the on-disk format. */
import { type Ballot, compareBallots, type LogRecord, membershipToJson } from '@rsl/core/protocol';
import { encodeDivergence } from './divergence-codec.ts';
import { encodeMigration } from './migration-codec.ts';
import { encodeSkippedSlots } from './skipped-slots-codec.ts';
import { encodeStoreVersions } from './store-versions-codec.ts';

/** Receives the records of a log during replay. */
export type LogRecordVisitor = (record: LogRecord) => void;

const noBytes = new Uint8Array(0);

/** Returns the bytes stored after a record's header, or none if the record fits in its header. */
export function valueBytesOf(record: LogRecord): Uint8Array {
  switch (record.kind) {
    case 'vote':
      return record.vote.value.bytes;
    case 'decided':
      return record.value.bytes;
    case 'configuration':
    case 'bootstrap':
      return membershipToJson(record.membership);
    case 'store-versions':
      return encodeStoreVersions(record.storeVersions);
    case 'skipped-slots':
      return encodeSkippedSlots(record.slots);
    case 'divergence':
      return encodeDivergence(record);
    case 'migration':
      return encodeMigration(record.migration);
    default:
      return noBytes;
  }
}

/**
 * Wraps a visitor so that a replay always reports the log's promised ballot. A vote in ballot 7
 * also promises ballot 7, but the vote's record may since have been deleted or corrupted. After the
 * replay, call `finish` with the promise that the log keeps in memory. It emits a promise record
 * unless a ballot at least that high was replayed.
 */
export function trackBallots(target: LogRecordVisitor) {
  let highest: Ballot | undefined;
  const isHigher = (ballot: Ballot) => highest === undefined || compareBallots(ballot, highest) > 0;
  return {
    visit(this: void, record: LogRecord): void {
      if (record.kind === 'promise' && isHigher(record.ballot)) highest = record.ballot;
      if (record.kind === 'vote' && isHigher(record.vote.ballot)) highest = record.vote.ballot;
      target(record);
    },
    finish(this: void, promise: Ballot | undefined): void {
      if (promise !== undefined && isHigher(promise)) target({ kind: 'promise', ballot: promise });
    },
  };
}
