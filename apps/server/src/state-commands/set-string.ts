/** The SET command, and the commands that share its options: SETEX, PSETEX and GETEX. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { syntaxError } from '../state/error-messages.ts';
import type { StringValue } from '../state/paged-string.ts';
import type { Work } from '../state/work.ts';
import { CommandError, defaultsOf, type StateCommand } from './command.ts';
import { expireAt, persist } from './expiry.ts';
import {
  expiryLimitNote,
  parsePositiveExpiry,
  type TimeFormat,
  timeFormats,
} from './parsing/expiry-time.ts';
import { checkRoomForKeys, estimateStringReply, stringOf } from './values.ts';

interface SetOptions {
  condition: 'none' | 'NX' | 'XX';
  returnsOldValue: boolean;
  expiry: TimeFormat | 'KEEPTTL' | 'PERSIST' | undefined;
  /** The argument of EX, PX, EXAT or PXAT. */
  time: string;
}

const noExpiry = 0;

export const setStringCommand: StateCommand = {
  ...defaultsOf('string').growingWrite,
  name: 'set',
  id: 11,
  arity: -3,
  summary: 'Sets the string value of a key, ignoring its type.',
  differenceFromRedis: expiryLimitNote,
  estimate: estimateSet,
  execute(keyspace, args, reply) {
    if (args.count > 2) return setWithOptions(keyspace, args, reply);
    const key = args.text(0);
    // A full keyspace rejects new keys. Testing `isFull` first saves a lookup in the usual case.
    if (keyspace.isFull && keyspace.find(key) === undefined) checkRoomForKeys(keyspace, 1);
    const entry = keyspace.put(key, args.text(1));
    if (entry.expireAtMs !== noExpiry) keyspace.expiries.setExpiry(entry, noExpiry);
    keyspace.notify('string', 'set', key);
    reply.simple('OK');
  },
};

function estimateSet(keyspace: Keyspace, args: Args, work: Work): void {
  for (let i = 2; i < args.count; i++) {
    if (args.is(i, 'GET')) return estimateStringReply(keyspace, args, work);
  }
}

function setWithOptions(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const options = parseOptions(args, 'set');
  const expireAtMs = parseExpiry(keyspace, options, 'set');
  const key = args.text(0);
  const oldEntry = keyspace.find(key);
  const oldValue = options.returnsOldValue ? stringOf(oldEntry) : undefined;
  const keyExists = oldEntry !== undefined;
  const isSkipped = keyExists ? options.condition === 'NX' : options.condition === 'XX';
  if (!isSkipped) {
    if (!keyExists) checkRoomForKeys(keyspace, 1);
    setString(keyspace, key, args.text(1), options.expiry === 'KEEPTTL' ? 'keep' : expireAtMs);
  }
  if (oldValue !== undefined) reply.bulk(oldValue);
  else if (isSkipped || options.returnsOldValue) reply.null();
  else reply.simple('OK');
}

/** Stores a string and emits the keyspace events of SET. */
export function setString(
  keyspace: Keyspace,
  key: string,
  value: StringValue,
  expireAtMs: number | 'keep' = noExpiry,
): void {
  const entry = keyspace.put(key, value);
  keyspace.notify('string', 'set', key);
  if (expireAtMs === 'keep') return;
  keyspace.expiries.setExpiry(entry, expireAtMs);
  if (expireAtMs === noExpiry) return;
  keyspace.notify('generic', 'expire', key);
  if (expireAtMs > keyspace.timeMs) return;
  // The expiry time has already passed.
  keyspace.remove(entry);
  keyspace.notify('expired', 'expired', key);
}

export function createSetExHandler(command: string, format: TimeFormat): StateCommand['execute'] {
  return (keyspace, args, reply) => {
    const key = args.text(0);
    const expireAtMs = parsePositiveExpiry(keyspace, args.text(1), format, command);
    if (keyspace.find(key) === undefined) checkRoomForKeys(keyspace, 1);
    setString(keyspace, key, args.text(2), expireAtMs);
    reply.simple('OK');
  };
}

export function getEx(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const options = parseOptions(args, 'getex');
  const entry = keyspace.find(args.text(0));
  const value = stringOf(entry);
  if (entry === undefined || value === undefined) return reply.null();
  const expireAtMs = parseExpiry(keyspace, options, 'getex');
  if (options.expiry === 'PERSIST') persist(keyspace, entry);
  else if (expireAtMs !== noExpiry) expireAt(keyspace, entry, expireAtMs);
  reply.bulk(value);
}

/** Returns the expiry time, or `noExpiry`. */
function parseExpiry(keyspace: Keyspace, { expiry, time }: SetOptions, command: string): number {
  if (expiry === undefined || expiry === 'KEEPTTL' || expiry === 'PERSIST') return noExpiry;
  return parsePositiveExpiry(keyspace, time, expiry, command);
}

const expiryOptions = {
  set: [...timeFormats, 'KEEPTTL'],
  getex: [...timeFormats, 'PERSIST'],
} as const;

/** Parses the options. An option may be repeated, but must not conflict with an earlier one. */
function parseOptions(args: Args, command: 'set' | 'getex'): SetOptions {
  const options: SetOptions = {
    condition: 'none',
    returnsOldValue: false,
    expiry: undefined,
    time: '',
  };
  for (let i = command === 'set' ? 2 : 1; i < args.count; i++) {
    if (command === 'set' && applyFlag(options, args, i)) continue;
    const expiry = expiryOptions[command].find((name) => args.is(i, name));
    options.expiry ??= expiry;
    if (expiry === undefined || expiry !== options.expiry) throw new CommandError(syntaxError);
    if (expiry === 'KEEPTTL' || expiry === 'PERSIST') continue;
    if (++i === args.count) throw new CommandError(syntaxError);
    options.time = args.text(i);
  }
  return options;
}

/** Applies argument `i` if it is NX, XX or GET. Returns false if it is not, or if it conflicts. */
function applyFlag(options: SetOptions, args: Args, i: number): boolean {
  if (args.is(i, 'NX') && options.condition !== 'XX') options.condition = 'NX';
  else if (args.is(i, 'XX') && options.condition !== 'NX') options.condition = 'XX';
  else if (args.is(i, 'GET')) options.returnsOldValue = true;
  else return false;
  return true;
}
