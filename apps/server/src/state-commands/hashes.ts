/** The hash commands. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { HashValue } from '../state/entry.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import { CommandError, type StateCommand } from './command.ts';
import { upgradeHashIfLarge, hashOf, checkItemLimit, checkKeyLimit } from './values.ts';

const hash = { keys: [1, 1, 1], group: 'hash' } as const;
const read = { ...hash, kind: 'read' } as const;

export const hashCommands: readonly StateCommand[] = [
  {
    ...hash,
    name: 'hset',
    id: 60,
    version: 1,
    kind: 'write',
    arity: -4,
    flags: ['write', 'denyoom', 'fast'],
    summary: 'Sets one or more fields of a hash; returns how many are new.',
    execute: setFields,
  },
  {
    ...read,
    name: 'hget',
    id: 61,
    version: 1,
    arity: 3,
    flags: ['readonly', 'fast'],
    summary: 'Returns the value of a field of a hash.',
    execute(keyspace, args, reply) {
      const value = hashOf(keyspace.find(args.text(0)))?.get(args.text(1));
      if (value === undefined) reply.null();
      else reply.bulk(value);
    },
  },
  {
    ...hash,
    name: 'hdel',
    id: 62,
    version: 1,
    kind: 'write',
    arity: -3,
    flags: ['write', 'fast'],
    summary: 'Deletes one or more fields of a hash, and the key if no fields remain.',
    execute: deleteFields,
  },
  {
    ...read,
    name: 'hgetall',
    id: 63,
    version: 1,
    arity: 2,
    flags: ['readonly'],
    summary: 'Returns all fields and values of a hash.',
    execute(keyspace, args, reply) {
      const fields = hashOf(keyspace.find(args.text(0)));
      reply.map(fields?.size ?? 0);
      for (const [field, value] of fields ?? []) {
        reply.bulk(field);
        reply.bulk(value);
      }
    },
  },
  {
    ...read,
    name: 'hlen',
    id: 64,
    version: 1,
    arity: 2,
    flags: ['readonly', 'fast'],
    summary: 'Returns the number of fields of a hash.',
    execute: (keyspace, args, reply) =>
      reply.integer(hashOf(keyspace.find(args.text(0)))?.size ?? 0),
  },
];

function setFields(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  if (args.count % 2 !== 1) throw new CommandError(formatWrongArity('hset'));
  const current = keyspace.find(args.text(0));
  const oldSize = hashOf(current)?.size ?? 0;
  checkItemLimit(oldSize + (args.count - 1) / 2);
  if (current === undefined) checkKeyLimit(keyspace, 1);
  const entry =
    current === undefined ? keyspace.put(args.text(0), new Map()) : keyspace.makeWritable(current);
  const fields = entry.value as HashValue;
  for (let i = 1; i < args.count; i += 2) fields.set(args.text(i), args.text(i + 1));
  entry.value = upgradeHashIfLarge(fields);
  if (current !== undefined) keyspace.markChanged(entry);
  reply.integer(fields.size - oldSize);
}

function deleteFields(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const current = keyspace.find(args.text(0));
  if (current === undefined || hashOf(current) === undefined) return reply.integer(0);
  const entry = keyspace.makeWritable(current);
  const fields = entry.value as HashValue;
  const oldSize = fields.size;
  for (let i = 1; i < args.count; i++) fields.delete(args.text(i));
  if (fields.size === 0) keyspace.remove(entry);
  else if (fields.size < oldSize) keyspace.markChanged(entry);
  reply.integer(oldSize - fields.size);
}
