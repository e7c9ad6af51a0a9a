/** The hash commands. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { formatWrongArity } from '../state/error-messages.ts';
import { LargeHash } from '../state/large-collections.ts';
import type { Work } from '../state/work.ts';
import { CommandError, type StateCommand } from './command.ts';
import { estimateAllItems, hashOf, checkItemLimit, checkKeyLimit } from './values.ts';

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
    estimate: 'arguments',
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
    estimate: estimateField,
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
    estimate: 'arguments',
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
    estimate: estimateAllItems,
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
    estimate: 'arguments',
    execute: (keyspace, args, reply) =>
      reply.integer(hashOf(keyspace.find(args.text(0)))?.size ?? 0),
  },
];

function estimateField(keyspace: Keyspace, args: Args, work: Work): void {
  const value = keyspace.find(args.text(0))?.value;
  if (value instanceof Map || value instanceof LargeHash) work.addString(value.get(args.text(1)));
}

function setFields(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  if (args.count % 2 !== 1) throw new CommandError(formatWrongArity('hset'));
  const current = keyspace.find(args.text(0));
  const oldSize = hashOf(current)?.size ?? 0;
  checkItemLimit(oldSize + (args.count - 1) / 2);
  if (current === undefined) checkKeyLimit(keyspace, 1);
  const entry =
    current === undefined ? keyspace.put(args.text(0), new Map()) : keyspace.makeWritable(current);
  let added = 0;
  for (let i = 1; i < args.count; i += 2) {
    if (entry.setField(args.text(i), args.text(i + 1))) added++;
  }
  keyspace.markChanged(entry);
  reply.integer(added);
}

function deleteFields(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const current = keyspace.find(args.text(0));
  if (current === undefined) return reply.integer(0);
  const oldSize = hashOf(current)?.size;
  const entry = keyspace.makeWritable(current);
  let deleted = 0;
  for (let i = 1; i < args.count; i++) if (entry.deleteField(args.text(i))) deleted++;
  if (deleted === oldSize) keyspace.remove(entry);
  else if (deleted > 0) keyspace.markChanged(entry);
  reply.integer(deleted);
}
