/** Formats one log record as text or JSON, without the bytes of its value. */
import { formatBallot } from '@rsl/core/protocol';
import type { InspectedRecord } from '@rsl/log-file/inspect';
import { formatMembership } from './format-common.ts';

type LogRecord = InspectedRecord['record'];

export function formatRecord(record: LogRecord): string {
  switch (record.kind) {
    case 'vote':
    case 'decided':
      return formatValueRecord(record);
    case 'outcomes':
      return `outcomes, slot ${record.slot}, ${record.bytes.length} bytes`;
    case 'promise':
      return `promise, ballot ${formatBallot(record.ballot)}`;
    case 'configuration':
    case 'creation':
      return `${record.kind} ${formatMembership(record.membership)}`;
    // A replica writes this record each time it starts. `count` is the number of starts so far.
    case 'start':
      return (
        `start count ${record.count}, nonce ${record.nonce}` +
        (record.limit?.isPaused === true ? `, paused after slot ${record.limit.slot}` : '')
      );
    // How far each peer's log had advanced. It is recorded to detect a rollback of that log.
    case 'store-versions':
      return `start counts and log positions of ${record.storeVersions.length} stores`;
    case 'lease':
      return `lease of ${record.leaseMs} ms`;
    case 'skipped-slots':
      return (
        `skipped slots: ${record.slots.join(', ') || 'none'}` +
        (record.pending === undefined ? '' : `; not yet agreed: ${record.pending.join(', ')}`)
      );
    case 'divergence':
      if (record.difference === undefined) return 'divergence resolved';
      return (
        `divergence of ${record.difference.subject} ` +
        `at or before slot ${record.difference.slot}`
      );
    // In a log that several groups share, this record identifies one of the replicas that use it.
    case 'owner':
      return `store ${record.owner.store} of replica ${record.owner.replica}`;
    case 'owner-deleted':
      return 'deleted';
    case 'lost-vote':
      return `lost vote, slot ${record.slot}, ballot ${formatBallot(record.ballot)}`;
    case 'lost-tail':
      return `lost tail, through slot ${record.through}, ballot ${formatBallot(record.ballot)}`;
    case 'first-slot':
      return `first slot ${record.slot}`;
    case 'decided-through':
    case 'lost-decided':
      return `${record.kind.replace('-', ' ')} slot ${record.slot}`;
  }
}

function formatValueRecord(record: Extract<LogRecord, { kind: 'vote' | 'decided' }>): string {
  const { ballot, bytes, checksum, kind, slot, value } = record;
  const ballotText = ballot === undefined ? '' : `, ballot ${formatBallot(ballot)}`;
  const crc = checksum.toString(16).padStart(8, '0');
  const mismatch = value === undefined ? ' (mismatch)' : '';
  return `${kind}, slot ${slot}${ballotText}, ${bytes} bytes, CRC ${crc}${mismatch}`;
}

export function recordToJson(record: LogRecord): object {
  if (record.kind === 'outcomes') return { ...record, bytes: record.bytes.length };
  if (record.kind !== 'vote' && record.kind !== 'decided') return record;
  const { value, ...fields } = record;
  return { ...fields, lost: value === undefined };
}
