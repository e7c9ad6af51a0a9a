/** The hash commands. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { HashValue, smallTableSizeMax } from '../state/collections/item-table.ts';
import { formatWrongArity, wouldOverflow } from '../state/error-messages.ts';
import { addInt64, parseInteger } from '../state/integers.ts';
import { framingBytes, type Work } from '../state/work.ts';
import { finishChange, openForAdding, removeItems } from './collections/changes.ts';
import { planListAll, planScan } from './collections/listing.ts';
import { handlersFromPlanner } from './collections/plan.ts';
import { planRandomPick } from './collections/random.ts';
import { CommandError, defaultsOf, type StateCommand } from './command.ts';
import { addLongDoubles, longDoubleSteps, notAFloat, parseLongDouble } from './parsing/floats.ts';
import { estimateAllItems, hashOf, requireInteger } from './values.ts';

/** In the cost estimate of HDEL, shifting this many fields counts as one step (unit of work). */
const movesPerStep = 3;

const { read, fastRead, fastWrite, fastGrowingWrite } = defaultsOf('hash');

export const hashCommands: readonly StateCommand[] = [
  {
    ...fastGrowingWrite,
    name: 'hset',
    id: 60,
    arity: -4,
    summary: 'Sets one or more fields of a hash; returns how many are new.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) => reply.integer(setFields(keyspace, args, 'hset')),
  },
  {
    ...fastRead,
    name: 'hget',
    id: 61,
    arity: 3,
    summary: 'Returns the value of a field of a hash.',
    estimate: estimateFields,
    execute: (keyspace, args, reply) => writeValue(reply, findField(keyspace, args)),
  },
  {
    ...fastWrite,
    name: 'hdel',
    id: 62,
    arity: -3,
    summary: 'Deletes one or more fields of a hash, and the key if no fields remain.',
    estimate: estimateDeletion,
    execute: (keyspace, args, reply) =>
      reply.integer(removeItems(keyspace, args.text(0), HashValue, args.texts(1), 'hdel')),
  },
  {
    ...read,
    name: 'hgetall',
    id: 63,
    arity: 2,
    summary: 'Returns all fields and values of a hash.',
    estimate: estimateAllItems,
    execute(keyspace, args, reply) {
      const fields = hashOf(keyspace.find(args.text(0)));
      if (fields === undefined) return reply.map(0);
      reply.map(fields.size);
      for (let i = 0; i < fields.size; i++) {
        reply.bulk(fields.nameAt(i));
        reply.bulk(fields.valueAt(i));
      }
    },
  },
  {
    ...fastRead,
    name: 'hlen',
    id: 64,
    arity: 2,
    summary: 'Returns the number of fields of a hash.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      reply.integer(hashOf(keyspace.find(args.text(0)))?.size ?? 0),
  },
  {
    ...fastGrowingWrite,
    name: 'hmset',
    id: 120,
    arity: -4,
    summary: 'Sets one or more fields of a hash; returns OK.',
    estimate: 'argument-size-only',
    execute(keyspace, args, reply) {
      setFields(keyspace, args, 'hmset');
      reply.simple('OK');
    },
  },
  {
    ...fastGrowingWrite,
    name: 'hsetnx',
    id: 121,
    arity: 4,
    summary: 'Sets a field of a hash unless the field exists.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      reply.integer(
        findField(keyspace, args) === undefined ? setFields(keyspace, args, 'hsetnx') : 0,
      ),
  },
  {
    ...fastRead,
    name: 'hmget',
    id: 122,
    arity: -3,
    summary: 'Returns the values of several fields of a hash.',
    estimate: estimateFields,
    execute(keyspace, args, reply) {
      const fields = hashOf(keyspace.find(args.text(0)));
      reply.array(args.count - 1);
      for (const name of args.texts(1)) writeValue(reply, fields?.get(name));
    },
  },
  {
    ...fastRead,
    name: 'hexists',
    id: 123,
    arity: 3,
    summary: 'Returns 1 if a hash has the field, and 0 otherwise.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) =>
      reply.integer(findField(keyspace, args) === undefined ? 0 : 1),
  },
  {
    ...fastRead,
    name: 'hstrlen',
    id: 124,
    arity: 3,
    summary: 'Returns the length in bytes of the value of a field.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) => reply.integer(findField(keyspace, args)?.length ?? 0),
  },
  {
    ...read,
    name: 'hkeys',
    id: 125,
    arity: 2,
    summary: 'Lists the fields of a hash, without their values.',
    ...handlersFromPlanner(planListAll(HashValue, (fields, position) => fields.nameAt(position))),
  },
  {
    ...read,
    name: 'hvals',
    id: 126,
    arity: 2,
    summary: 'Lists the values of a hash, without their fields.',
    ...handlersFromPlanner(planListAll(HashValue, (fields, position) => fields.valueAt(position))),
  },
  {
    ...fastGrowingWrite,
    name: 'hincrby',
    id: 127,
    arity: 4,
    summary: 'Adds an integer to a field. A missing field counts as 0.',
    estimate: 'argument-size-only',
    execute: addInteger,
  },
  {
    ...fastGrowingWrite,
    name: 'hincrbyfloat',
    id: 128,
    arity: 4,
    summary: 'Adds a floating-point number to a field. A missing field counts as 0.',
    estimate: estimateAddFloat,
    execute: addFloat,
  },
  {
    ...read,
    name: 'hrandfield',
    id: 129,
    arity: -2,
    summary: 'Chooses fields of a hash at random.',
    ...handlersFromPlanner(planRandomPick(HashValue, 'WITHVALUES')),
  },
  {
    ...read,
    name: 'hscan',
    id: 130,
    arity: -3,
    summary: 'Returns some fields and values of a hash, and a cursor for the rest.',
    ...handlersFromPlanner(planScan(HashValue)),
  },
];

const findField = (keyspace: Keyspace, args: Args): string | undefined =>
  hashOf(keyspace.find(args.text(0)))?.get(args.text(1));

function writeValue(reply: ReplySink, value: string | undefined): void {
  if (value === undefined) reply.null();
  else reply.bulk(value);
}

function estimateFields(keyspace: Keyspace, args: Args, work: Work): void {
  const fields = keyspace.find(args.text(0))?.value;
  if (!(fields instanceof HashValue)) return;
  for (let i = 1; i < args.count; i++) work.addString(fields.get(args.text(i)));
}

/**
 * Estimates HDEL. A hash of up to `smallTableSizeMax` fields keeps their order, so deleting a field
 * moves all later fields.
 */
function estimateDeletion(keyspace: Keyspace, args: Args, work: Work): void {
  const fields = keyspace.find(args.text(0))?.value;
  if (!(fields instanceof HashValue)) return;
  const smallSize = Math.min(fields.size, smallTableSizeMax);
  const sizeAfter = Math.max(0, fields.size - (args.count - 1));
  const deletionsWhileSmall = Math.max(0, smallSize - sizeAfter);
  work.itemSteps += Math.floor((deletionsWhileSmall * smallSize) / movesPerStep);
}

/** Sets the field-value pairs in `args`, and returns the number of new fields. */
function setFields(keyspace: Keyspace, args: Args, command: string): number {
  if (args.count % 2 !== 1) throw new CommandError(formatWrongArity(command));
  const entry = openForAdding(keyspace, args.text(0), HashValue, (args.count - 1) / 2);
  let added = 0;
  for (let i = 1; i < args.count; i += 2) {
    if (entry.setField(args.text(i), args.text(i + 1))) added++;
  }
  finishChange(keyspace, entry, 'hset');
  return added;
}

function storeSum(keyspace: Keyspace, args: Args, sum: string, event: string): void {
  const entry = openForAdding(keyspace, args.text(0), HashValue, 1);
  entry.setField(args.text(1), sum);
  finishChange(keyspace, entry, event);
}

function addInteger(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const delta = requireInteger(args.text(2));
  const old = parseInteger(findField(keyspace, args) ?? '0');
  if (old === undefined) throw new CommandError('ERR hash value is not an integer');
  const sum = addInt64(old, delta)?.toString();
  if (sum === undefined) throw new CommandError(wouldOverflow);
  storeSum(keyspace, args, sum, 'hincrby');
  reply.integerString(sum);
}

function estimateAddFloat(keyspace: Keyspace, args: Args, work: Work): void {
  const fields = keyspace.find(args.text(0))?.value;
  const old = fields instanceof HashValue ? fields.get(args.text(1)) : undefined;
  const steps = longDoubleSteps(old ?? '0') + longDoubleSteps(args.text(2));
  // Operands with more digits cost more steps, so `steps` also bounds the length of the sum.
  const sumBytesMax = 3 * steps;
  work.itemSteps += steps;
  work.replyBytes += sumBytesMax + framingBytes;
  work.growthBytes += sumBytesMax;
}

function addFloat(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const delta = parseLongDouble(args.text(2));
  if (delta === undefined) throw new CommandError(notAFloat);
  if (delta === 'infinite') throw new CommandError('ERR value is NaN or Infinity');
  const old = parseLongDouble(findField(keyspace, args) ?? '0');
  if (old === undefined) throw new CommandError('ERR hash value is not a float');
  const sum = addLongDoubles(old, delta);
  storeSum(keyspace, args, sum, 'hincrbyfloat');
  reply.bulk(sum);
}
