/**
 * The commands that list, acknowledge and claim *pending* entries: those that a consumer group has
 * delivered, and that have not been acknowledged.
 */
import type { Args } from '../../args.ts';
import { syntaxError } from '../../state/error-messages.ts';
import { addInt64, type Integer } from '../../state/integers.ts';
import {
  type ConsumerGroup,
  createGroup,
  createPendingEntry,
  type PendingEntry,
  seeConsumer,
  withConsumer,
  withoutPending,
} from '../../state/streams/consumer-group.ts';
import type { StreamEntry } from '../../state/streams/stream-entry.ts';
import { type StreamId, zeroId } from '../../state/streams/stream-id.ts';
import { findItem, itemAt, itemsOf, sizeOf } from '../../state/streams/tree.ts';
import { checkTimeIsCurrent, CommandError } from '../command.ts';
import { requireInteger } from '../values.ts';
import {
  isOptionWithValue,
  parseId,
  parseRangeEnd,
  parseRangeStart,
  quote,
  requireId,
  requireIntegerOr,
} from './arguments.ts';
import { findTarget, requireTarget, storeGroup, type Target } from './groups.ts';
import { type StreamCall, streamStepsTo } from './stream-call.ts';

/** Finding a pending entry's consumer takes one step for this many bytes of the name. */
const nameBytesPerStep = 16;
const defaultAutoClaimCount = 100;
const autoClaimCountMax = 2n ** 59n - 1n;
/** XAUTOCLAIM examines at most this many pending entries for each one that it may claim. */
const examinedPerClaim = 10;

/** Returns the number of deliveries after one more. It stops growing at the largest integer. */
export const countDelivery = (count: Integer): Integer => addInt64(count, 1) ?? count;

/** Removes pending entries of `group`, which must ascend, and charges for that. */
export function removePending(
  call: StreamCall,
  group: ConsumerGroup,
  removed: readonly PendingEntry[],
): ConsumerGroup {
  let steps = removed.length * streamStepsTo.changePending;
  for (const { consumer } of removed) steps += Math.floor(consumer.length / nameBytesPerStep);
  call.charge(steps + Math.min(removed.length, sizeOf(group.consumers)) * streamStepsTo.replace);
  return withoutPending(group, removed);
}

const sortById = (entries: Iterable<PendingEntry>): PendingEntry[] =>
  [...entries].sort((a, b) => (a.key < b.key ? -1 : 1));

/** XACK. */
export function acknowledge(call: StreamCall): void {
  const { args, reply } = call;
  const target = findTarget(call, args.text(0), args.text(1));
  if (target === undefined) return reply.integer(0);
  call.charge((args.count - 2) * streamStepsTo.lookUp + streamStepsTo.replace);
  const found = new Set<PendingEntry>();
  for (let i = 2; i < args.count; i++) {
    const entry = findItem(target.group.pending, requireId(args.text(i)));
    if (entry !== undefined) found.add(entry);
  }
  if (found.size > 0) storeGroup(call, target, removePending(call, target.group, sortById(found)));
  reply.integer(found.size);
}

/** XPENDING. */
export function listPending(call: StreamCall): void {
  const { args, clock, reply } = call;
  if (args.count === 2)
    return summarize(call, requireTarget(call, args.text(0), args.text(1)).group);
  if (args.count < 5 || args.count > 8) throw new CommandError(syntaxError);
  const first = args.is(2, 'IDLE') ? 4 : 2;
  const idleMsMin = first === 4 ? Number(requireInteger(args.text(3))) : 0;
  if (args.count < first + 3) throw new CommandError(syntaxError);
  const countMax = Number(requireInteger(args.text(first + 2)));
  const [start, end] = [parseRangeStart(args.text(first)), parseRangeEnd(args.text(first + 1))];
  const { group } = requireTarget(call, args.text(0), args.text(1));
  const owner = first + 3 < args.count ? findItem(group.consumers, args.text(first + 3)) : group;
  checkTimeIsCurrent({ kind: 'timed-read', name: 'xpending' }, clock);
  const found: PendingEntry[] = [];
  for (const entry of itemsOf(owner?.pending, start)) {
    if (found.length >= countMax || entry.key >= end) break;
    const isIdle = idleMsOf(call, entry) >= idleMsMin;
    call.charge(isIdle ? streamStepsTo.visit : 2);
    if (isIdle) found.push(entry);
  }
  reply.array(found.length);
  for (const entry of found) {
    reply.array(4);
    call.writeId(entry.key);
    reply.bulk(entry.consumer);
    reply.integer(idleMsOf(call, entry));
    reply.integerString(String(entry.deliveryCount));
  }
}

/** A time from RESTORE can be in the future. */
const idleMsOf = ({ clock }: StreamCall, { deliveredAtMs }: PendingEntry): number =>
  Math.max(0, clock.timeMs - deliveredAtMs);

function summarize(call: StreamCall, { consumers, pending }: ConsumerGroup): void {
  const { reply } = call;
  reply.array(4);
  reply.integer(sizeOf(pending));
  for (const entry of [itemAt(pending, 0), itemAt(pending, sizeOf(pending) - 1)]) {
    if (entry === undefined) reply.null();
    else call.writeId(entry.key);
  }
  if (pending === undefined) return reply.nullArray();
  call.charge(sizeOf(consumers) * streamStepsTo.visit);
  const owners = [...itemsOf(consumers)].filter((consumer) => consumer.pending !== undefined);
  reply.array(owners.length);
  for (const owner of owners) {
    reply.array(2);
    reply.bulk(owner.key);
    reply.bulk(String(sizeOf(owner.pending)));
  }
}

interface ClaimOptions {
  readonly idleMsMin: number;
  deliveredAtMs: number;
  /** The new number of deliveries. If it is negative, the claim counts as one more delivery. */
  deliveryCount: Integer;
  /** Whether to claim even an entry that is not pending. */
  isForced: boolean;
  repliesWithIds: boolean;
  /** The group's last delivered ID is raised to this ID. */
  lastDeliveredId: StreamId;
}

const defaultClaimOptions = ({ args, clock }: StreamCall, command: string): ClaimOptions => ({
  idleMsMin: Number(
    requireIntegerOr(`ERR Invalid min-idle-time argument for ${command}`, args.text(3)),
  ),
  deliveredAtMs: clock.timeMs,
  deliveryCount: -1,
  isForced: false,
  repliesWithIds: false,
  lastDeliveredId: zeroId,
});

/** Collects the changes of one XCLAIM or XAUTOCLAIM, to apply them together. */
class Claim {
  /** The entries claimed so far, in order. XCLAIM can claim an entry twice. */
  readonly claimed: StreamEntry[] = [];
  /** The pending entries that are dropped, because the stream no longer has them. */
  readonly dropped = new Set<PendingEntry>();
  readonly #call: StreamCall;
  readonly #target: Target;
  readonly #options: ClaimOptions;
  readonly #consumer: { readonly key: string };
  readonly #replaced = new Set<PendingEntry>();
  readonly #added = new Map<StreamId, PendingEntry>();

  constructor(call: StreamCall, target: Target, options: ClaimOptions) {
    this.#call = call;
    this.#target = target;
    this.#options = options;
    this.#consumer = seeConsumer(target.group, call.args.text(2), call.clock.timeMs);
  }

  /** `stored` is the group's pending entry for `id`, if it has one. */
  examine(id: StreamId, stored: PendingEntry | undefined): void {
    const { deliveredAtMs, deliveryCount, idleMsMin, isForced, repliesWithIds } = this.#options;
    this.#call.charge(2 * streamStepsTo.lookUp);
    const entry = this.#target.stream.find(id);
    if (entry === undefined) {
      if (stored) this.dropped.add(stored);
      return;
    }
    const pending = this.#added.get(id) ?? stored;
    if (pending === undefined ? !isForced : idleMsOf(this.#call, pending) < idleMsMin) return;
    this.#call.charge(streamStepsTo.changePending + streamStepsTo.visit);
    const previous = pending?.deliveryCount ?? 1;
    const counted = repliesWithIds ? previous : countDelivery(previous);
    const count = deliveryCount < 0 ? counted : deliveryCount;
    this.#added.set(id, createPendingEntry(id, this.#consumer, deliveredAtMs, count));
    if (stored !== undefined) this.#replaced.add(stored);
    this.claimed.push(entry);
  }

  /** Stores the changes, and replies with the claimed entries. */
  finish(): void {
    const call = this.#call;
    const { lastDeliveredId, repliesWithIds } = this.#options;
    call.charge(2 * streamStepsTo.replace);
    const removed = sortById([...this.#replaced, ...this.dropped]);
    let group = removePending(call, this.#target.group, removed);
    if (lastDeliveredId > group.lastDeliveredId) group = createGroup({ ...group, lastDeliveredId });
    if (this.#added.size > 0) {
      const consumer = seeConsumer(group, this.#consumer.key, call.clock.timeMs);
      group = withConsumer(group, consumer, sortById(this.#added.values()));
    }
    if (group !== this.#target.group) storeGroup(call, this.#target, group);
    if (!repliesWithIds) return call.writeEntries(this.claimed);
    call.reply.array(this.claimed.length);
    for (const entry of this.claimed) call.writeId(entry);
  }
}

/** XCLAIM. */
export function claimByIds(call: StreamCall): void {
  const { args } = call;
  const target = requireTarget(call, args.text(0), args.text(1));
  const options = defaultClaimOptions(call, 'XCLAIM');
  const ids: StreamId[] = [];
  for (let i = 4; i < args.count; i++) {
    const id = parseId(args.text(i));
    if (id === undefined) break;
    ids.push(id);
  }
  parseClaimOptions(call, 4 + ids.length, options);
  const claim = new Claim(call, target, options);
  for (const id of ids) claim.examine(id, findItem(target.group.pending, id));
  claim.finish();
}

function parseClaimOptions(
  { args, clock }: StreamCall,
  first: number,
  options: ClaimOptions,
): void {
  const { timeMs, timeOffsetMs } = clock;
  const unixNowMs = timeMs - timeOffsetMs;
  let unixMs = unixNowMs;
  const valueOf = (option: string, index: number): Integer =>
    requireIntegerOr(`ERR Invalid ${option} option argument for XCLAIM`, args.text(index));
  for (let i = first; i < args.count; i++) {
    if (args.is(i, 'FORCE')) options.isForced = true;
    else if (args.is(i, 'JUSTID')) options.repliesWithIds = true;
    else if (isOptionWithValue(args, i, 'IDLE')) unixMs = unixNowMs - Number(valueOf('IDLE', ++i));
    else if (isOptionWithValue(args, i, 'TIME')) unixMs = Number(valueOf('TIME', ++i));
    else if (isOptionWithValue(args, i, 'RETRYCOUNT'))
      options.deliveryCount = valueOf('RETRYCOUNT', ++i);
    else if (isOptionWithValue(args, i, 'LASTID'))
      options.lastDeliveredId = requireId(args.text(++i));
    else throw new CommandError(`ERR Unrecognized XCLAIM option ${quote(args.text(i))}`);
  }
  // As in Redis, an impossible time means now, because the client's clock may be wrong.
  if (unixMs >= 0 && unixMs < unixNowMs) options.deliveredAtMs = Math.max(0, unixMs + timeOffsetMs);
}

/** XAUTOCLAIM. */
export function claimIdle(call: StreamCall): void {
  const { args, reply } = call;
  const options = defaultClaimOptions(call, 'XAUTOCLAIM');
  const start = parseRangeStart(args.text(4));
  const countMax = parseAutoClaimOptions(args, options);
  const target = requireTarget(call, args.text(0), args.text(1));
  const claim = new Claim(call, target, options);
  let examinationsLeft = countMax * examinedPerClaim;
  let cursor = zeroId;
  for (const entry of itemsOf(target.group.pending, start)) {
    if (examinationsLeft-- === 0 || claim.claimed.length + claim.dropped.size === countMax) {
      cursor = entry.key;
      break;
    }
    claim.examine(entry.key, entry);
  }
  reply.array(3);
  call.writeId(cursor);
  claim.finish();
  reply.array(claim.dropped.size);
  for (const { key } of claim.dropped) call.writeId(key);
}

/** Returns the value of COUNT. */
function parseAutoClaimOptions(args: Args, options: ClaimOptions): number {
  const invalidCount = 'ERR COUNT must be > 0';
  let count: Integer = defaultAutoClaimCount;
  for (let i = 5; i < args.count; i++) {
    if (isOptionWithValue(args, i, 'COUNT')) {
      count = requireIntegerOr(invalidCount, args.text(++i));
      if (count < 1 || count > autoClaimCountMax) throw new CommandError(invalidCount);
    } else if (args.is(i, 'JUSTID')) options.repliesWithIds = true;
    else throw new CommandError(syntaxError);
  }
  return Number(count);
}
