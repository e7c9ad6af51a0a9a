/**
 * The commands that read or set a key's time to live. Expiry times use the clock `keyspace.timeMs`,
 * which comes from timestamps in the log and is therefore the same on all replicas. That clock
 * never goes back: if an operator sets the group's time back, `keyspace.timeOffsetMs` holds the
 * difference. Subtract that offset to convert an expiry time to Unix time.
 */
import type { Args } from '../args.ts';
import type { ReadonlyEntry } from '../state/entry.ts';
import type { Keyspace } from '../state/keyspace.ts';
import { CommandError, defaultsOf, type StateCommand } from './command.ts';
import { computeExpireAtMs, expiryLimitNote, type TimeFormat } from './parsing/expiry-time.ts';
import { requireInteger } from './values.ts';

const { fastRead, fastWrite } = defaultsOf('generic');

export const expiryCommands: readonly StateCommand[] = [
  {
    ...fastWrite,
    name: 'expire',
    id: 40,
    arity: -3,
    summary: 'Sets the time to live of a key in seconds.',
    estimate: 'argument-size-only',
    execute: createExpire('expire', 'EX'),
    differenceFromRedis: expiryLimitNote,
  },
  {
    ...fastWrite,
    name: 'pexpire',
    id: 41,
    arity: -3,
    summary: 'Sets the time to live of a key in milliseconds.',
    estimate: 'argument-size-only',
    execute: createExpire('pexpire', 'PX'),
    differenceFromRedis: expiryLimitNote,
  },
  {
    ...fastRead,
    name: 'ttl',
    id: 42,
    arity: 2,
    kind: 'timed-read',
    summary: 'Returns the time to live of a key in seconds (-1: no expiry, -2: no such key).',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) => reply.integer(toSeconds(timeToLiveMs(keyspace, args))),
  },
  {
    ...fastRead,
    name: 'pttl',
    id: 43,
    arity: 2,
    kind: 'timed-read',
    summary: 'Returns the time to live of a key in milliseconds (-1: no expiry, -2: no such key).',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) => reply.integer(timeToLiveMs(keyspace, args)),
  },
  {
    ...fastWrite,
    name: 'persist',
    id: 44,
    arity: 2,
    summary: 'Removes the time to live of a key.',
    estimate: 'argument-size-only',
    execute(keyspace, args, reply) {
      const existing = keyspace.find(args.text(0));
      reply.integer(existing !== undefined && persist(keyspace, existing) ? 1 : 0);
    },
  },
  {
    ...fastWrite,
    name: 'expireat',
    id: 90,
    arity: -3,
    differenceFromRedis: expiryLimitNote,
    summary: 'Sets the expiry of a key to a Unix time in seconds.',
    estimate: 'argument-size-only',
    execute: createExpire('expireat', 'EXAT'),
  },
  {
    ...fastWrite,
    name: 'pexpireat',
    id: 91,
    arity: -3,
    differenceFromRedis: expiryLimitNote,
    summary: 'Sets the expiry of a key to a Unix time in milliseconds.',
    estimate: 'argument-size-only',
    execute: createExpire('pexpireat', 'PXAT'),
  },
  {
    ...fastRead,
    name: 'expiretime',
    id: 92,
    arity: 2,
    summary: 'Returns the expiry of a key as a Unix time in seconds.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) => reply.integer(toSeconds(unixExpiryMs(keyspace, args))),
  },
  {
    ...fastRead,
    name: 'pexpiretime',
    id: 93,
    arity: 2,
    summary: 'Returns the expiry of a key as a Unix time in milliseconds.',
    estimate: 'argument-size-only',
    execute: (keyspace, args, reply) => reply.integer(unixExpiryMs(keyspace, args)),
  },
];

/** Sets the expiry of a key, or deletes the key if that time has already passed. */
export function expireAt(keyspace: Keyspace, existing: ReadonlyEntry, expireAtMs: number): void {
  const hasPassed = expireAtMs <= keyspace.timeMs;
  if (hasPassed) keyspace.remove(existing);
  else changeExpiry(keyspace, existing, expireAtMs);
  keyspace.notify('generic', hasPassed ? 'del' : 'expire', existing.key);
}

/** Removes the expiry of a key. Returns false if the key had none. */
export function persist(keyspace: Keyspace, existing: ReadonlyEntry): boolean {
  if (existing.expireAtMs === 0) return false;
  changeExpiry(keyspace, existing, 0);
  keyspace.notify('generic', 'persist', existing.key);
  return true;
}

function changeExpiry(keyspace: Keyspace, existing: ReadonlyEntry, expireAtMs: number): void {
  const entry = keyspace.makeWritable(existing);
  keyspace.expiries.setExpiry(entry, expireAtMs);
  keyspace.markChanged(entry);
}

function createExpire(command: string, format: TimeFormat): StateCommand['execute'] {
  return (keyspace, args, reply) => {
    const isAllowed = parseCondition(args);
    const expireAtMs = computeExpireAtMs(keyspace, requireInteger(args.text(1)), format, command);
    const existing = keyspace.find(args.text(0));
    if (existing === undefined || !isAllowed(existing, expireAtMs)) return reply.integer(0);
    expireAt(keyspace, existing, expireAtMs);
    reply.integer(1);
  };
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

/** Returns the key's expiry relative to `originMs`, −1 if it has none, or −2 for a missing key. */
function expiryRelativeTo(originMs: number, keyspace: Keyspace, args: Args): number {
  const entry = keyspace.find(args.text(0));
  if (entry === undefined) return -2;
  return entry.expireAtMs === 0 ? -1 : entry.expireAtMs - originMs;
}

const timeToLiveMs = (keyspace: Keyspace, args: Args): number =>
  expiryRelativeTo(keyspace.timeMs, keyspace, args);

const unixExpiryMs = (keyspace: Keyspace, args: Args): number =>
  expiryRelativeTo(keyspace.timeOffsetMs, keyspace, args);

const toSeconds = (ms: number): number => (ms < 0 ? ms : Math.round(ms / 1_000));
