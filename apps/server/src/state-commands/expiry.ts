/**
 * The commands that read or set a key's time to live. The current time is `keyspace.timeMs`, which
 * comes from timestamps in the log and is therefore the same on all replicas.
 */
import type { Args } from '../args.ts';
import type { ReplySink } from '../resp/reply-sink.ts';
import type { ReadonlyEntry } from '../state/entry.ts';
import { formatInvalidExpiry } from '../state/error-messages.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { stateLimits } from '../state/state-limits.ts';
import { CommandError, type StateCommand } from './command.ts';
import { requireInteger } from './values.ts';

const writeDefaults = {
  kind: 'write',
  keys: [1, 1, 1],
  flags: ['write', 'fast'],
  group: 'generic',
} as const;
// A `timed-read` changes nothing, but goes through the log to obtain the current time.
const readDefaults = { ...writeDefaults, kind: 'timed-read', flags: ['readonly', 'fast'] } as const;

export const expiryCommands: readonly StateCommand[] = [
  {
    ...writeDefaults,
    name: 'expire',
    id: 40,
    version: 1,
    arity: -3,
    summary: 'Sets the time to live of a key in seconds.',
    estimate: 'arguments',
    execute: (keyspace, args, reply) => expire(keyspace, args, 1_000, reply),
  },
  {
    ...writeDefaults,
    name: 'pexpire',
    id: 41,
    version: 1,
    arity: -3,
    summary: 'Sets the time to live of a key in milliseconds.',
    estimate: 'arguments',
    execute: (keyspace, args, reply) => expire(keyspace, args, 1, reply),
  },
  {
    ...readDefaults,
    name: 'ttl',
    id: 42,
    version: 1,
    arity: 2,
    summary: 'Returns the time to live of a key in seconds (-1: no expiry, -2: no such key).',
    estimate: 'arguments',
    execute(keyspace, args, reply) {
      const ttlMs = timeToLiveMs(keyspace, args);
      reply.integer(ttlMs < 0 ? ttlMs : Math.floor((ttlMs + 500) / 1_000));
    },
  },
  {
    ...readDefaults,
    name: 'pttl',
    id: 43,
    version: 1,
    arity: 2,
    summary: 'Returns the time to live of a key in milliseconds (-1: no expiry, -2: no such key).',
    estimate: 'arguments',
    execute: (keyspace, args, reply) => reply.integer(timeToLiveMs(keyspace, args)),
  },
  {
    ...writeDefaults,
    name: 'persist',
    id: 44,
    version: 1,
    arity: 2,
    summary: 'Removes the time to live of a key.',
    estimate: 'arguments',
    execute(keyspace, args, reply) {
      const existing = keyspace.find(args.text(0));
      if (existing === undefined || existing.expireAtMs === 0) return reply.integer(0);
      const entry = keyspace.makeWritable(existing);
      keyspace.expiries.setExpiry(entry, 0);
      keyspace.markChanged(entry);
      reply.integer(1);
    },
  },
];

/** Returns the time that is `durationMs` from now. The duration may be negative. */
export function computeExpireAtMs(keyspace: Keyspace, durationMs: number, command: string): number {
  const timeMs = keyspace.timeMs + durationMs;
  if (Math.abs(timeMs) <= stateLimits.expireAtMsMax) return timeMs;
  throw new CommandError(formatInvalidExpiry(command));
}

function expire(keyspace: Keyspace, args: Args, unitMs: number, reply: ReplySink): void {
  const isAllowed = parseCondition(args);
  const command = unitMs === 1 ? 'pexpire' : 'expire';
  const durationMs = Number(requireInteger(args.text(1))) * unitMs;
  const newExpireAtMs = computeExpireAtMs(keyspace, durationMs, command);
  const existing = keyspace.find(args.text(0));
  if (existing === undefined || !isAllowed(existing, newExpireAtMs)) return reply.integer(0);
  if (newExpireAtMs <= keyspace.timeMs) keyspace.remove(existing);
  else {
    const entry = keyspace.makeWritable(existing);
    keyspace.expiries.setExpiry(entry, newExpireAtMs);
    keyspace.markChanged(entry);
  }
  reply.integer(1);
}

/** Parses NX, XX, GT and LT into a predicate that decides whether the expiry may change. */
function parseCondition(args: Args): (existing: ReadonlyEntry, timeMs: number) => boolean {
  const flags = { NX: false, XX: false, GT: false, LT: false };
  for (let i = 2; i < args.count; i++) {
    const option = args.text(i).toUpperCase();
    if (!Object.hasOwn(flags, option)) {
      throw new CommandError(`ERR Unsupported option ${args.text(i)}`);
    }
    flags[option as keyof typeof flags] = true;
  }
  if (flags.NX && (flags.XX || flags.GT || flags.LT)) {
    throw new CommandError('ERR NX and XX, GT or LT options at the same time are not compatible');
  }
  if (flags.GT && flags.LT) {
    throw new CommandError('ERR GT and LT options at the same time are not compatible');
  }
  return ({ expireAtMs }, newExpireAtMs) => {
    const hasExpiry = expireAtMs !== 0;
    if ((flags.NX && hasExpiry) || (flags.XX && !hasExpiry)) return false;
    if (flags.GT && (!hasExpiry || newExpireAtMs <= expireAtMs)) return false;
    return !(flags.LT && hasExpiry && newExpireAtMs >= expireAtMs);
  };
}

function timeToLiveMs(keyspace: Keyspace, args: Args): number {
  const entry = keyspace.find(args.text(0));
  if (entry === undefined) return -2;
  return entry.expireAtMs === 0 ? -1 : entry.expireAtMs - keyspace.timeMs;
}
