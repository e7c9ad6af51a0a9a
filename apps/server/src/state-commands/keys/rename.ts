/** RENAME, RENAMENX, COPY and MOVE, which give the value and expiry of one key to another. */
import type { Args } from '../../args.ts';
import type { ReplySink } from '../../resp/reply-sink.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { syntaxError } from '../../state/error-messages.ts';
import { bytesPerStep, type Work } from '../../state/work.ts';
import { CommandError } from '../command.ts';
import { checkRoomForKeys, requireInteger } from '../values.ts';
import { copyEntry, estimateCreationSteps, stringCountOf, typeOf } from './items.ts';

const sameKeyError = 'ERR source and destination objects are the same';

export function estimateRename(_: Keyspace, args: Args, work: Work): void {
  const oldKeyBytes = args.length(0);
  const newKeyBytes = args.length(1);
  work.growthBytes += Math.max(0, newKeyBytes - oldKeyBytes);
}

/** Returns true if the key got a new name. */
export function rename(keyspace: Keyspace, args: Args, ifTaken: 'replace' | 'skip'): boolean {
  const [from, to] = [args.text(0), args.text(1)];
  const existing = keyspace.find(from);
  if (existing === undefined) throw new CommandError('ERR no such key');
  if (from === to || (ifTaken === 'skip' && keyspace.find(to) !== undefined)) return false;
  // Copy the value if a snapshot in progress needs it, so writes to the new key cannot alter it.
  const source = keyspace.makeWritable(existing);
  keyspace.remove(source);
  keyspace.adoptAsNewKey(to, source, source.expireAtMs);
  keyspace.notify('generic', 'rename_from', from);
  keyspace.notify('generic', 'rename_to', to);
  return true;
}

export function estimateCopy(keyspace: Keyspace, args: Args, work: Work): void {
  const source = keyspace.find(args.text(0));
  if (source === undefined) return;
  const { estimatedBytes, itemTextBytes } = source;
  work.growthBytes += estimatedBytes;
  if (typeOf(source) === 'stream') return; // The copy shares the immutable value.
  work.itemSteps += estimateCreationSteps(typeOf(source), stringCountOf(source), itemTextBytes);
  work.itemSteps += Math.floor(estimatedBytes / bytesPerStep);
}

export function copy(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  let replaces = false;
  for (let i = 2; i < args.count; i++) {
    if (args.is(i, 'REPLACE')) replaces = true;
    else if (args.is(i, 'DB') && ++i < args.count) checkDatabase(args.text(i));
    else throw new CommandError(syntaxError);
  }
  const [from, to] = [args.text(0), args.text(1)];
  if (from === to) throw new CommandError(sameKeyError);
  const source = keyspace.find(from);
  const isTaken = keyspace.find(to) !== undefined;
  if (source === undefined || (isTaken && !replaces)) return reply.integer(0);
  if (!isTaken) checkRoomForKeys(keyspace, 1);
  keyspace.adoptAsNewKey(to, copyEntry(source), source.expireAtMs);
  keyspace.notify('generic', 'copy_to', to);
  reply.integer(1);
}

/** MOVE always fails, because the server has only database 0. */
export function move(_: Keyspace, args: Args): never {
  checkDatabase(args.text(1));
  throw new CommandError(sameKeyError);
}

function checkDatabase(text: string): void {
  const index = requireInteger(text);
  if (index < -(2 ** 31) || index >= 2 ** 31) {
    // The missing "be" matches Redis's message.
    throw new CommandError(
      'ERR value is out of range, value must between -2147483648 and 2147483647',
    );
  }
  if (index !== 0) throw new CommandError('ERR DB index is out of range');
}
