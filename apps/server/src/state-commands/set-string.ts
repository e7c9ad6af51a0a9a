/** The SET command and its options. */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { formatInvalidExpiry, syntaxError } from '../state/error-messages.ts';
import type { Work } from '../state/work.ts';
import { CommandError, type StateCommand } from './command.ts';
import { computeExpireAtMs } from './expiry.ts';
import { checkKeyLimit, estimateString, requireInteger, stringOf } from './values.ts';

interface SetOptions {
  condition: 'none' | 'NX' | 'XX';
  returnsOldValue: boolean;
  keepsExpiry: boolean;
  /** The index of the time-to-live argument, or 0 if there is none. */
  expiryArgument: number;
  expiryUnitMs: number;
}

export const setStringCommand: StateCommand = {
  name: 'set',
  id: 11,
  version: 1,
  kind: 'write',
  arity: -3,
  keys: [1, 1, 1],
  flags: ['write', 'denyoom'],
  group: 'string',
  summary: 'Sets the string value of a key, ignoring its type.',
  estimate: estimateSet,
  execute(keyspace, args, reply) {
    if (args.count > 2) return setWithOptions(keyspace, args, reply);
    const key = args.text(0);
    if (keyspace.isFull && keyspace.find(key) === undefined) checkKeyLimit(keyspace, 1);
    const entry = keyspace.put(key, args.text(1));
    if (entry.expireAtMs !== 0) keyspace.expiries.setExpiry(entry, 0);
    reply.simple('OK');
  },
};

function estimateSet(keyspace: Keyspace, args: Args, work: Work): void {
  for (let i = 2; i < args.count; i++) {
    if (args.is(i, 'GET')) return estimateString(keyspace, args, work);
  }
}

function setWithOptions(keyspace: Keyspace, args: Args, reply: ReplySink): void {
  const options = parseOptions(args);
  const expireAtMs = parseExpiry(keyspace, args, options);
  const key = args.text(0);
  const oldEntry = keyspace.find(key);
  const oldValue = options.returnsOldValue ? stringOf(oldEntry) : undefined;
  // NX skips the write if the key exists, and XX skips it if the key is missing.
  const isSkipped = options.condition === (oldEntry === undefined ? 'XX' : 'NX');
  if (!isSkipped) {
    if (oldEntry === undefined) checkKeyLimit(keyspace, 1);
    const entry = keyspace.put(key, args.text(1));
    if (!options.keepsExpiry) keyspace.expiries.setExpiry(entry, expireAtMs);
  }
  if (oldValue !== undefined) reply.bulk(oldValue);
  else if (isSkipped || options.returnsOldValue) reply.null();
  else reply.simple('OK');
}

/** Returns the expiry time, or 0 for none. Unlike EXPIRE, SET requires a positive time to live. */
function parseExpiry(keyspace: Keyspace, args: Args, options: SetOptions): number {
  if (options.expiryArgument === 0) return 0;
  const ttl = requireInteger(args.text(options.expiryArgument));
  if (ttl <= 0) throw new CommandError(formatInvalidExpiry('set'));
  return computeExpireAtMs(keyspace, Number(ttl) * options.expiryUnitMs, 'set');
}

function parseOptions(args: Args): SetOptions {
  const options: SetOptions = {
    condition: 'none',
    returnsOldValue: false,
    keepsExpiry: false,
    expiryArgument: 0,
    expiryUnitMs: 0,
  };
  for (let i = 2; i < args.count; i++) {
    if (!applyOption(options, args, i)) throw new CommandError(syntaxError);
    if (options.expiryArgument === i + 1) i++;
  }
  return options;
}

/** Returns false if the option at argument `i` is invalid or conflicts with an earlier option. */
function applyOption(options: SetOptions, args: Args, i: number): boolean {
  if (args.is(i, 'NX') && options.condition !== 'XX') options.condition = 'NX';
  else if (args.is(i, 'XX') && options.condition !== 'NX') options.condition = 'XX';
  else if (args.is(i, 'GET')) options.returnsOldValue = true;
  else if (args.is(i, 'KEEPTTL') && options.expiryArgument === 0) options.keepsExpiry = true;
  else return applyExpiryOption(options, args, i);
  return true;
}

function applyExpiryOption(options: SetOptions, args: Args, i: number): boolean {
  const unitMs = args.is(i, 'EX') ? 1_000 : args.is(i, 'PX') ? 1 : 0;
  const hasOtherUnit = options.expiryArgument !== 0 && options.expiryUnitMs !== unitMs;
  if (unitMs === 0 || options.keepsExpiry || hasOtherUnit || i + 1 >= args.count) return false;
  options.expiryArgument = i + 1;
  options.expiryUnitMs = unitMs;
  return true;
}
