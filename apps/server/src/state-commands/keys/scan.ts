/**
 * SCAN, KEYS and RANDOMKEY, which walk the keyspace's table of entries. The table has the same
 * order on all replicas. An existing key only ever moves to a lower index, so a scan from the
 * highest index downwards cannot miss it.
 */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { globSteps, matchesGlob } from '../../glob.ts';
import type { ReadonlyEntry } from '../../state/entry.ts';
import { bytesPerStep, type Work } from '../../state/work.ts';
import { parseScanCursor, parseScanOptions, type ScanOptions } from '../parsing/scan-options.ts';
import { ignoreCommandErrors } from './estimates.ts';
import { typeOf } from './items.ts';

/**
 * The limit on the steps (units of work) for one page of SCAN. A very high COUNT gets a shorter
 * page, not an error.
 */
const pageStepsMax = 200_000;
const stepsPerKey = 3;
const randomDrawsMax = 100;

/**
 * The entries in the range [`start`, `end`). SCAN moves downwards, so `start` is its next cursor.
 */
interface Page extends Pick<ScanOptions, 'pattern' | 'type'> {
  readonly start: number;
  readonly end: number;
}

export const estimateScan = ignoreCommandErrors((keyspace, args, work) => {
  const page = findPage(keyspace, args, Math.max(0, work.stepsLeft));
  estimatePage(keyspace, page, work);
});

export function scan(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const page = findPage(keyspace, args, /* stepsAvailable */ Infinity);
  reply.array(2);
  reply.bulk(String(page.start));
  writePage(keyspace, page, reply);
}

export const estimateKeys = (keyspace: Keyspace, args: Args, work: Work): void =>
  estimatePage(keyspace, wholeTable(keyspace, args), work);

export const listKeys = (keyspace: Keyspace, args: Args, reply: ReplySink): void =>
  writePage(keyspace, wholeTable(keyspace, args), reply);

const wholeTable = ({ size }: Keyspace, args: Args): Page => ({
  start: 0,
  end: size,
  pattern: args.text(0),
  type: undefined,
});

/** Returns the range of entries to scan, limited by COUNT and `pageStepsMax`. */
function findPage(keyspace: Keyspace, args: Args, stepsAvailable: number): Page {
  // Cursor 0 begins a new scan, at the highest index.
  const end = Math.min(parseScanCursor(args.text(0)) || Infinity, keyspace.size);
  const { count, pattern, type } = parseScanOptions(args, 'keyspace');
  const countMax = Math.min(count, end, Math.floor(pageStepsMax / stepsPerKey));
  // If the command is already sure to exceed its budget, do not spend time reading the keys.
  if (countMax * stepsPerKey > stepsAvailable) return { start: end - countMax, end, pattern, type };
  let start = end;
  for (let steps = 0; start > end - countMax && steps < pageStepsMax;) {
    const length = keyspace.entryAt(--start)?.key.length ?? 0;
    steps += stepsPerKey + length / bytesPerStep + globSteps(pattern ?? '', 1, length);
  }
  return { start, end, pattern, type };
}

function estimatePage(keyspace: Keyspace, { start, end, pattern }: Page, work: Work): void {
  work.itemSteps += (end - start) * stepsPerKey;
  if (work.stepsLeft < 0) return;
  work.estimationSteps += end - start;
  let keyBytes = 0;
  for (let i = start; i < end; i++) {
    const key = keyspace.entryAt(i)?.key ?? '';
    keyBytes += key.length;
    work.addString(key);
  }
  work.itemSteps += globSteps(pattern ?? '', end - start, keyBytes);
}

function writePage(
  keyspace: Keyspace,
  { start, end, pattern, type }: Page,
  reply: ReplySink,
): void {
  const keys: string[] = [];
  for (let i = start; i < end; i++) {
    const entry = keyspace.entryAt(i);
    if (entry === undefined || (type !== undefined && typeOf(entry) !== type)) continue;
    if (pattern === undefined || matchesGlob(pattern, entry.key)) keys.push(entry.key);
  }
  reply.array(keys.length);
  for (const key of keys) reply.bulk(key);
}

export function estimateRandomKey(keyspace: Keyspace, _: Args, work: Work): void {
  const { entry, skipped } = drawEntry(keyspace, keyspace.random.copy(), work.stepsLeft);
  work.itemSteps += skipped;
  work.estimationSteps += skipped;
  work.addString(entry?.key);
}

export function randomKey(keyspace: Keyspace, _: Args, reply: ReplySink): void {
  const { entry } = drawEntry(keyspace, keyspace.random, /* skippedMax */ Infinity);
  if (entry === undefined) reply.null();
  else reply.bulk(entry.key);
}

/**
 * Picks a random entry, skipping expired keys. After `randomDrawsMax` failed draws, searches the
 * table from the start instead. Gives up once it has skipped more than `skippedMax` keys.
 */
function drawEntry(
  keyspace: Keyspace,
  random: Keyspace['random'],
  skippedMax: number,
): { entry: ReadonlyEntry | undefined; skipped: number } {
  const { size } = keyspace;
  let skipped = 0;
  for (; size > 0 && skipped < randomDrawsMax + size && skipped <= skippedMax; skipped++) {
    const entry = keyspace.entryAt(
      skipped < randomDrawsMax ? random.below(size) : skipped - randomDrawsMax,
    );
    if (entry !== undefined) return { entry, skipped };
  }
  return { entry: undefined, skipped };
}
