/** SRANDMEMBER, HRANDFIELD, ZRANDMEMBER and SPOP, which choose uniformly and in O(count). */
import type { Args } from '../../args.ts';
import { SetValue } from '../../state/collections/item-table.ts';
import type { Collection } from '../../state/entry.ts';
import { notPositive, syntaxError } from '../../state/error-messages.ts';
import type { ReplicatedRandom } from '../../state/random.ts';
import { bytesPerStep } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { requireAtLeast } from '../lists/requests.ts';
import { formatDouble } from '../parsing/floats.ts';
import { collectionOf, requireInteger, setOf } from '../values.ts';
import { removeItems } from './changes.ts';
import { estimateValueReply, positionsFrom } from './listing.ts';
import { tryChargeSteps, type Planner, zeroCostPlan, stepsTo } from './plan.ts';

const int64Max = 2n ** 63n - 1n;
/** Removing a random member of a large set also moves another, and misses the CPU's caches. */
const stepsPerPop = 5 * stepsTo.changeHashTable;

/**
 * Picks up to `count` distinct positions below `size`. If `count` is negative, picks `-count`
 * positions, which may repeat.
 */
function pickPositions(random: ReplicatedRandom, size: number, count: number): number[] {
  if (count >= size) return positionsFrom(0, size);
  if (count < 0) return positionsFrom(0, -count).map(() => random.below(size));
  // A partial Fisher-Yates shuffle. Only swapped positions are stored, instead of a whole array.
  const swapped = new Map<number, number>();
  return positionsFrom(0, count).map((i) => {
    const other = i + random.below(size - i);
    const position = swapped.get(other) ?? other;
    swapped.set(other, swapped.get(i) ?? i);
    return position;
  });
}

/** The cost of `pickPositions`. Each distinct pick changes a Map, and again in the estimate. */
function stepsToPick(size: number, count: number): number {
  if (count < 0) return -count * stepsTo.pickRandom;
  if (count >= size) return size * stepsTo.pickRandom;
  return count * (stepsTo.pickRandom + 2 * stepsTo.changeHashTable);
}

function parseCount(args: Args, withValuesKeyword: string | undefined): number {
  if (args.count === 1) return 1;
  if (withValuesKeyword === undefined && args.count > 2) throw new CommandError(syntaxError);
  const count = requireInteger(args.text(1));
  if (count < -int64Max) {
    // The wording, including its missing word, is copied from Redis.
    throw new CommandError(
      `ERR value is out of range, value must between ${-int64Max} and ${int64Max}`,
    );
  }
  if (withValuesKeyword !== undefined && args.count > 2) {
    if (args.count > 3 || !args.is(2, withValuesKeyword)) throw new CommandError(syntaxError);
    if (count < -int64Max / 2n || count > int64Max / 2n) {
      throw new CommandError('ERR value is out of range');
    }
  }
  return Number(count);
}

export const planRandomPick =
  (Type: new () => Collection, withValuesKeyword?: string): Planner =>
  (keyspace, args) => {
    const count = parseCount(args, withValuesKeyword);
    const [hasCount, hasValues] = [args.count > 1, args.count > 2];
    const items = collectionOf(keyspace.find(args.text(0)), Type);
    if (items === undefined)
      return zeroCostPlan((reply) => (hasCount ? reply.array(0) : reply.null()));
    return {
      estimate(work) {
        const isWithinWorkLimit = tryChargeSteps(work, stepsToPick(items.size, count));
        if (!isWithinWorkLimit) return;
        // A copy of the generator predicts the choices of `execute` without changing the state.
        for (const position of pickPositions(keyspace.random.copy(), items.size, count)) {
          work.addString(items.nameAt(position));
          if (hasValues) estimateValueReply(work, items, position);
        }
      },
      execute(reply) {
        const positions = pickPositions(keyspace.random, items.size, count);
        // RESP2 lists names and values in one flat array. RESP3 nests each pair.
        if (hasCount) reply.array(positions.length * (hasValues && reply.version === 2 ? 2 : 1));
        for (const position of positions) {
          if (hasValues && reply.version === 3) reply.array(2);
          reply.bulk(items.nameAt(position));
          if (!hasValues) continue;
          if (items.type === 'hash') reply.bulk(items.valueAt(position));
          else if (items.type === 'zset') reply.double(formatDouble(items.valueAt(position).score));
        }
      },
    };
  };

export const planRandomPop: Planner = (keyspace, args) => {
  if (args.count > 2) throw new CommandError(syntaxError);
  const [key, hasCount] = [args.text(0), args.count === 2];
  const count = hasCount ? requireAtLeast(0, args.text(1), notPositive) : 1;
  const members = setOf(keyspace.find(key));
  if (members === undefined)
    return zeroCostPlan((reply) => (hasCount ? reply.set(0) : reply.null()));
  const choose = (random: ReplicatedRandom): string[] =>
    pickPositions(random, members.size, count).map((position) => members.nameAt(position));
  return {
    estimate(work) {
      const isWithinWorkLimit = tryChargeSteps(work, stepsToPick(members.size, count));
      if (!isWithinWorkLimit) return;
      for (const member of choose(keyspace.random.copy())) {
        work.addString(member);
        work.itemSteps += stepsPerPop + Math.floor(member.length / bytesPerStep);
      }
    },
    execute(reply) {
      const chosen = choose(keyspace.random);
      removeItems(keyspace, key, SetValue, chosen, 'spop');
      if (hasCount) reply.set(chosen.length);
      for (const member of chosen) reply.bulk(member);
    },
  };
};
