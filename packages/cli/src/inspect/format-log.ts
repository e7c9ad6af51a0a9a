/**
 * Formats the summary that `inspect log` prints after the records. A *store* is one replica's
 * durable state, and its *position* is the sequence number of its last write.
 */
import path from 'node:path';
import { formatBallot } from '@rsl/core/protocol';
import type { InspectedSegment, InspectedStore, LogReport } from '@rsl/log-file/inspect';
import { formatDamage, formatInUseWarning, formatMembership } from './format-common.ts';

export function* formatLogReport(report: LogReport): Generator<string> {
  yield '';
  yield* formatIdentity(report);
  yield '';
  for (const segment of report.segments) yield formatSegment(segment);
  const { spares, tail } = report;
  if (spares.files > 0) yield `spare files: ${spares.files}, ${spares.bytes} bytes`;
  if (tail !== undefined) {
    const note = tail.torn ? ', followed by a torn, unacknowledged write, which is not damage' : '';
    yield `ends at byte ${tail.offset} of ${path.basename(tail.file)}${note}`;
  }
  for (const store of report.stores) yield* formatStore(store);
  yield '';
  yield* formatDamage(report);
}

function* formatIdentity(report: LogReport): Generator<string> {
  const { directory, identity, isShared, mayHaveLostWrites, usedBy } = report;
  if (identity === undefined) yield `${directory}: unknown owner`;
  else {
    const { format, formerly, group, replica, store, successor } = identity;
    const owner = isShared ? 'many groups' : `group ${JSON.stringify(group)}, replica ${replica}`;
    yield `${directory}: ${owner}, store ${store}, format ${format}`;
    if (formerly.length > 0) yield `previous store IDs: ${formerly.join(', ')}`;
    if (successor !== undefined) {
      yield `abandoned: recovered as a new group at slot ${successor.slot}, in ${successor.where}`;
    }
  }
  if (mayHaveLostWrites) {
    yield 'some writes were never synced: votes may be missing, so the replica cannot vote with it';
  }
  if (usedBy !== undefined) yield formatInUseWarning(usedBy);
}

function formatSegment(segment: InspectedSegment): string {
  const { bytes, copyStatus, file, groups: appendCount, wasRemoved, store, usedBytes } = segment;
  const name = path.basename(file);
  if (store === undefined) return `${name}  ${bytes} bytes, unreadable`;
  const notes = [
    `${usedBytes} of ${bytes} bytes used`,
    `atomic appends: ${appendCount}`,
    ...(copyStatus === 'copied' ? ['the file was copied or restored'] : []),
    ...(copyStatus === 'device-changed' ? ["the file's device ID has changed"] : []),
    ...(wasRemoved ? ['removed while being read'] : []),
  ];
  return `${name}  ${notes.join(', ')}`;
}

function* formatStore(store: InspectedStore): Generator<string> {
  const { creation, configuration, group, promise, replica, start } = store;
  yield '';
  yield `group ${JSON.stringify(group)}, replica ${replica}, store ${store.store}`;
  yield `  slots ${store.firstSlot} … ${store.lastSlot}, decided through ${store.decidedThrough}`;
  yield `  stored records: votes ${store.votes}, decided values ${store.decided}`;
  yield `  promise ${promise === undefined ? 'none' : formatBallot(promise)}`;
  if (configuration !== undefined) yield `  configuration ${formatMembership(configuration)}`;
  if (creation !== undefined) yield `  creation ${formatMembership(creation)}`;
  if (start !== undefined) yield `  start count ${start.count}, nonce ${start.nonce}`;
  for (const { count, position, store: peerStore } of store.storeVersions) {
    yield `  last reported by peer store ${peerStore}: start count ${count}, position ${position}`;
  }
  if (store.leaseMs > 0) yield `  may have granted leases of up to ${store.leaseMs} ms`;
  if (store.skippedSlots.length > 0) yield `  skips slots ${store.skippedSlots.join(', ')}`;
  yield `  position ${store.position}${store.copied ? ', in copied files' : ''}`;
  if (store.lostTail !== undefined && store.lostTail.through > store.decidedThrough) {
    const { ballot, through } = store.lostTail;
    yield `  lost tail: votes through slot ${through}, ballot ${formatBallot(ballot)}`;
  }
  for (const { ballot, slot } of store.lost) {
    yield `  corrupt value: slot ${slot}, ballot ${formatBallot(ballot)}`;
  }
}
