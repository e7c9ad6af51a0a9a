/**
 * The limits on pending work. They decide which commands execute, so they are part of the protocol,
 * and depend only on replicated counts and on the group's `memoryBytesMax`.
 *
 * Work from calls and work from timers are counted apart, so that timers never cause a call to be
 * refused. Work that is set aside still counts.
 */
import { RslError } from '@rsl/core';

const mebibyte = 1024 * 1024;

/** An amount of work: the number of items, and the size of their payloads. */
export interface Usage {
  count: number;
  bytes: number;
}

export const hasReached = (usage: Usage, limit: Usage, share = 1): boolean =>
  usage.count >= share * limit.count || usage.bytes >= share * limit.bytes;

export const sumOf = (a: Usage, b: Usage): Usage => ({
  count: a.count + b.count,
  bytes: a.bytes + b.bytes,
});

/** Returns the limits that shrink in proportion to a `memoryBytesMax` from 1 GiB to 16 MiB. */
export function workLimitsOf(memoryBytesMax: number) {
  const scale = Math.min(1, Math.max(1 / 64, memoryBytesMax / (1024 * mebibyte)));
  const scaled = (count: number, mebibytes: number): Usage => ({
    count: scale * count,
    bytes: scale * mebibytes * mebibyte,
  });
  return {
    memoryBytesMax,
    /** The size at which the backlog of one kind of effect is full, whatever its `backlogMax`. */
    backlogBytes: Math.min(64, scale * 256) * mebibyte,
    /** The timers that calls have scheduled, or that have taken the place of those. */
    timers: scaled(2_000_000, 256),
    /**
     * A full heap refuses calls, but not timers, `sessionEnded` or the calls of effects, because
     * those drain the work. They may add only this much beyond what calls could.
     */
    headroom: scaled(100_000, 16),
  };
}

type WorkLimits = ReturnType<typeof workLimitsOf>;

/** The limit on the timers that timers add, given the timers of calls. */
export const addedTimersMaxOf = ({ bytes, count }: Usage, { headroom }: WorkLimits): Usage =>
  sumOf({ count: count / 2, bytes: bytes / 2 }, headroom);
/** The limit on what one transaction adds, so that an endless loop cannot exhaust the heap. */
export const addedBytesMaxOf = (memoryBytesMax: number): number =>
  Math.max(32 * mebibyte, memoryBytesMax / 2);
/** What an item counts against that limit, in addition to its payload. */
export const itemBytes = 160;
/** A timer may always replace itself with one whose payload has its own size, or at most this. */
export const successorBytes = 256;
/** One slot runs at most this many timers, whatever its quotas. */
export const timerBatchMax: Usage = { count: 128, bytes: mebibyte };
/**
 * While timers are overdue, those that the calls of one slot schedule enlarge the next slot's
 * batch, up to these numbers. Otherwise busy slots would add timers faster than they run them.
 */
export const extraTimersMax = { perCall: 4, perSlot: 8_192 };
/** Only this many items that are set aside, and as many failing effects, keep their messages. */
export const messagesMax = 1_000;

/** `effect` names the effect whose backlog is full, or is null if too many timers are pending. */
export const backlogFullError = (effect: string | null): RslError =>
  effect === null
    ? new RslError(
        'RSL_TIMER_BACKLOG_FULL',
        "too many timers are pending for the group's memoryBytesMax, so the command was undone; " +
          'retry later, or cancel timers, or drop those that are set aside',
      )
    : new RslError(
        'RSL_EFFECT_BACKLOG_FULL',
        `too many effects of the kind ${effect.slice(0, 100)} are pending, so the command was ` +
          'undone; retry with backoff, and see in `rsl status` whether they fail, are slow, or ' +
          "are held (holdEffects). An effect's function must use its context's `commands`, not " +
          "the node's, or the backlog may never drain",
      );

export const tooManyWaitingSessionsError = (count: number): RslError =>
  new RslError(
    'RSL_TIMER_BACKLOG_FULL',
    `${count} calls of sessionEnded have yet to run, so no session can open; retry later, and ` +
      'make the hook faster or keep clients connected for longer',
  );

export const tooManyFailedSessionsError = (count: number): RslError =>
  new RslError(
    'RSL_TIMER_BACKLOG_FULL',
    `${count} calls of sessionEnded have failed and are set aside, so no session can open; fix ` +
      'the hook, and retry or drop them with node.setAside or `rsl set-aside`',
  );
