/** Deletes single keys, or all of them. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { syntaxError } from '../../state/error-messages.ts';
import { CommandError } from '../command.ts';

/** Deletes the key and emits `del`. Returns false if the key does not exist. */
export function deleteKey(keyspace: Keyspace, key: string): boolean {
  const entry = keyspace.find(key);
  if (entry === undefined) return false;
  keyspace.remove(entry);
  keyspace.notify('generic', 'del', key);
  return true;
}

export function deleteKeys(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  let deleted = 0;
  for (let i = 0; i < args.count; i++) if (deleteKey(keyspace, args.text(i))) deleted++;
  reply.integer(deleted);
}

export function flush(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const isValid = args.count === 0 || args.is(0, 'ASYNC') || args.is(0, 'SYNC');
  if (args.count > 1 || !isValid) throw new CommandError(syntaxError);
  keyspace.clear();
  reply.simple('OK');
}
