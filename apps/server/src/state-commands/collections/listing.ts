/**
 * Commands that list the items of a hash, set or sorted set, all at once or with a cursor. Each
 * command returns a plan with two methods: `estimate` computes the cost in steps (units of work),
 * and `execute` replies.
 */
import { globSteps, matchesGlob } from '../../glob.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import { smallTableSizeMax } from '../../state/collections/item-table.ts';
import { compareScored } from '../../state/collections/sorted-set.ts';
import type { Collection } from '../../state/entry.ts';
import { parseInteger } from '../../state/integers.ts';
import type { Work } from '../../state/work.ts';
import { formatDouble } from '../parsing/floats.ts';
import { parseScanCursor, parseScanOptions } from '../parsing/scan-options.ts';
import { collectionOf } from '../values.ts';
import { tryChargeSteps, type Planner, zeroCostPlan, scoreReplyBytes, stepsTo } from './plan.ts';

/** A collection with more text than this is scanned in pages, even if it has few items. */
const smallTextBytesMax = 16 * 1024;
const compactNameBytesMax = 64;
const stepsPerIntegerScore = 2;
const stepsPerScannedItem = 2;

/** Adds to `work` the cost of returning the hash value or score at `position`. */
export function estimateValueReply(work: Work, items: Collection, position: number): void {
  if (items.type === 'hash') {
    work.itemSteps++;
    work.addString(items.valueAt(position));
  } else if (items.type === 'zset') estimateScore(work, items.valueAt(position).score);
}

export function estimateScore(work: Work, score: number): void {
  work.itemSteps += Number.isSafeInteger(score) ? stepsPerIntegerScore : stepsTo.formatScore;
  work.replyBytes += scoreReplyBytes;
}

export function positionsFrom(first: number, count: number): number[] {
  const positions: number[] = [];
  for (let i = 0; i < count; i++) positions.push(first + i);
  return positions;
}

/** Plans a command that replies with one string per item, such as HKEYS or HVALS. */
export const planListAll =
  <Items extends Collection>(
    Type: new () => Items,
    textAt: (items: Items, position: number) => string,
  ): Planner =>
  (keyspace, args) => {
    const items = collectionOf(keyspace.find(args.text(0)), Type) ?? new Type();
    return {
      estimate(work) {
        if (!tryChargeSteps(work, items.size)) return;
        for (let i = 0; i < items.size; i++) work.addString(textAt(items, i));
      },
      execute(reply) {
        reply.array(items.size);
        for (let i = 0; i < items.size; i++) reply.bulk(textAt(items, i));
      },
    };
  };

/**
 * Plans HSCAN, SSCAN or ZSCAN. A scan runs from the last position to the first, so the cursor is
 * the number of positions left to visit.
 */
export const planScan =
  (Type: new () => Collection): Planner =>
  (keyspace, args) => {
    const cursor = parseScanCursor(args.text(1));
    const entry = keyspace.find(args.text(0));
    const items = collectionOf(entry, Type);
    if (entry === undefined || items === undefined) {
      return zeroCostPlan((reply) => writePage(reply, /* cursor */ 0, new Type(), []));
    }
    const { count, pattern } = parseScanOptions(args, 'collection');
    // As in Redis, a small collection is returned whole and in order.
    const isSmall = entry.itemTextBytes <= smallTextBytesMax && isCompactInRedis(items);
    const end = cursor === 0 ? items.size : Math.min(cursor, items.size);
    const first = isSmall ? 0 : Math.max(0, end - count);
    return {
      estimate(work) {
        if (!tryChargeSteps(work, stepsPerScannedItem * (end - first))) return;
        let nameBytes = 0;
        for (let i = first; i < end; i++) {
          nameBytes += items.nameAt(i).length;
          work.addString(items.nameAt(i));
          estimateValueReply(work, items, i);
        }
        if (pattern !== undefined) work.itemSteps += globSteps(pattern, end - first, nameBytes);
      },
      execute(reply) {
        const positions = positionsFrom(first, end - first).filter(
          (i) => pattern === undefined || matchesGlob(pattern, items.nameAt(i)),
        );
        if (isSmall && items.type === 'zset') {
          positions.sort((a, b) => compareScored(items.valueAt(a), items.valueAt(b)));
        }
        writePage(reply, first, items, positions);
      },
    };
  };

/** Whether the items are few and their names are short, or are integers in the case of a set. */
function isCompactInRedis(items: Collection): boolean {
  if (items.size > smallTableSizeMax) return false;
  for (let i = 0; i < items.size; i++) {
    const name = items.nameAt(i);
    if (name.length > compactNameBytesMax) return false;
    if (items.type === 'set' && parseInteger(name) === undefined) return false;
  }
  return true;
}

function writePage(reply: ReplySink, cursor: number, items: Collection, positions: number[]): void {
  reply.array(2);
  reply.bulk(String(cursor));
  reply.array(positions.length * (items.type === 'set' ? 1 : 2));
  for (const position of positions) {
    reply.bulk(items.nameAt(position));
    if (items.type === 'hash') reply.bulk(items.valueAt(position));
    else if (items.type === 'zset') reply.bulk(formatDouble(items.valueAt(position).score));
  }
}
