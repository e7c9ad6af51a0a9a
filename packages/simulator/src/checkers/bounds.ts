/** Checks that a replica's queues stay within their configured limits. */
import type { Limits, ReplicaStatus } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { valueBytesOf } from '@rsl/testing/internal';
import { check } from './check.ts';

export interface ResourceUsage {
  readonly status: ReplicaStatus;
  readonly limits: Limits;
  /** The size of the values that were appended to the log but are not durable yet. */
  readonly waitingBytes: number;
  /** The number of bytes queued for the peer with the largest backlog. */
  readonly longestQueueBytes: number;
}

/** Limits on the size of appended values. Exceeding one makes a real log fail. */
export interface LogBounds {
  readonly appendBytesMax: number;
  /** The limit for the sum of all appends that are not durable yet. */
  readonly waitingBytesMax: number;
}

/** Returns the reason why a real log would fail this append, if there is one. */
export function exceededLogBound(
  records: readonly LogRecord[],
  waitingBytes: number,
  { appendBytesMax, waitingBytesMax }: LogBounds,
): string | undefined {
  const bytes = valueBytesOf(records);
  if (bytes > appendBytesMax)
    return `an append of ${bytes} bytes exceeds the log's bound of ${appendBytesMax}`;
  if (waitingBytes + bytes <= waitingBytesMax) return undefined;
  return `${waitingBytes + bytes} bytes are not durable, but the log's bound is ${waitingBytesMax}`;
}

/** Urgent commands, such as the renewals of sessions, may exceed the limits by a quarter. */
const urgentFactor = 1.25;

export function checkBounds(usage: ResourceUsage): void {
  const { status, limits, waitingBytes, longestQueueBytes } = usage;
  const bounds: readonly (readonly [string, number, number])[] = [
    ['pendingCommandsMax', status.pendingCommands, urgentFactor * limits.pendingCommandsMax],
    [
      'pendingBytesMax',
      // A single command is allowed to exceed this limit.
      status.pendingCommands > 1 ? status.pendingBytes : 0,
      urgentFactor * limits.pendingBytesMax,
    ],
    // The limit applies to each of a peer's two send queues.
    ['2 * sendQueueBytesMax', longestQueueBytes, 2 * limits.sendQueueBytesMax],
    // The engine checks this limit only once per event loop pass, so allow two frames of excess.
    ['logQueueBytesMax', waitingBytes, limits.logQueueBytesMax + 2 * limits.frameBytesMax],
  ];
  for (const [name, used, max] of bounds) {
    check(used <= max, () => `replica ${status.self} exceeded ${name}: ${used} > ${max}`);
  }
}
