/** The commands that increment and decrement numbers stored as strings. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import { addInt64, type Integer, negateInt64 } from '../state/integers.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { wouldOverflow } from '../state/error-messages.ts';
import { withHeapOverhead } from '../state/memory-model.ts';
import type { StringValue } from '../state/paged-string.ts';
import type { Work } from '../state/work.ts';
import { CommandError, defaultsOf, type StateCommand } from './command.ts';
import {
  addLongDoubles,
  longDoubleLengthMax,
  longDoubleSteps,
  notAFloat,
  parseLongDouble,
} from './parsing/floats.ts';
import { requireInteger, checkRoomForKeys, stringOf, stringOrEmpty } from './values.ts';

const { fastGrowingWrite } = defaultsOf('string');

export const numberCommands: readonly StateCommand[] = [
  {
    ...fastGrowingWrite,
    name: 'incr',
    id: 20,
    arity: 2,
    summary: 'Increments the integer value of a key by one. A missing key counts as 0.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) => addTo(keyspace, args, 1, reply),
  },
  {
    ...fastGrowingWrite,
    name: 'incrby',
    id: 21,
    arity: 3,
    summary: 'Increments the integer value of a key by a number.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) => addTo(keyspace, args, requireInteger(args.text(1)), reply),
  },
  {
    ...fastGrowingWrite,
    name: 'decr',
    id: 22,
    arity: 2,
    summary: 'Decrements the integer value of a key by one. A missing key counts as 0.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) => addTo(keyspace, args, -1, reply),
  },
  {
    ...fastGrowingWrite,
    name: 'decrby',
    id: 23,
    arity: 3,
    summary: 'Decrements the integer value of a key by a number.',
    estimate: 'argument-size-only',
    execute(keyspace, args, reply) {
      const delta = negateInt64(requireInteger(args.text(1)));
      if (delta === undefined) throw new CommandError('ERR decrement would overflow');
      addTo(keyspace, args, delta, reply);
    },
  },
  {
    ...fastGrowingWrite,
    name: 'incrbyfloat',
    id: 89,
    arity: 3,
    summary: 'Adds a floating-point number to the value of a key. A missing key counts as 0.',
    estimate: estimateAddFloat,
    execute: addFloat,
  },
];

/** Cuts off a value that is too long to be a number, so that it is not copied as a whole. */
const numberTextOf = (value: StringValue): string => value.slice(0, longDoubleLengthMax + 1);

function addTo(keyspace: Keyspace, args: Args, delta: Integer, reply: ReplySink): void {
  const key = args.text(0);
  const oldValue = stringOf(keyspace.find(key));
  const newValue = addInt64(
    oldValue === undefined ? 0 : requireInteger(numberTextOf(oldValue)),
    delta,
  );
  if (newValue === undefined) throw new CommandError(wouldOverflow);
  if (oldValue === undefined) checkRoomForKeys(keyspace, 1);
  const digits = String(newValue);
  keyspace.put(key, digits);
  keyspace.notify('string', 'incrby', key);
  reply.integerString(digits);
}

function estimateAddFloat(keyspace: Keyspace, args: Args, work: Work): void {
  work.itemSteps +=
    longDoubleSteps(numberTextOf(stringOrEmpty(keyspace, args.text(0)))) +
    longDoubleSteps(args.text(1));
  work.replyBytes += longDoubleLengthMax;
  work.growthBytes += withHeapOverhead(longDoubleLengthMax);
}

function addFloat(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const key = args.text(0);
  const oldValue = stringOf(keyspace.find(key));
  const [a, b] = [parseLongDouble(numberTextOf(oldValue ?? '0')), parseLongDouble(args.text(1))];
  if (a === undefined || b === undefined) throw new CommandError(notAFloat);
  const sum = addLongDoubles(a, b);
  if (oldValue === undefined) checkRoomForKeys(keyspace, 1);
  keyspace.put(key, sum);
  keyspace.notify('string', 'incrbyfloat', key);
  reply.bulk(sum);
}
