/**
 * The two commands that pending work causes. Clients cannot send either. Both are MessagePack
 * arrays, with another value in place of a call's name:
 * - A *report* is `false`, followed by three tokens for each update of an item.
 * - A *follow-up* is nil, followed by the tokens of a call that an effect's function has made.
 */
import type { Replica } from '@rsl/core';
import type { Invocation } from '../definition/definition.ts';
import { firstTokenAt, packTokens } from '../values/tokens.ts';

/** Applying an update twice does no harm, so a report whose outcome is unknown is sent again. */
export const updateKinds = {
  // From the leader. The value is the number of an attempt at an effect.
  started: 0,
  startedSolo: 1,
  failed: 2,
  succeeded: 3,
  // From the leader. The value is the message of an error.
  setAside: 4,
  described: 5,
  // From an operator. The value is unused.
  retried: 6,
  dropped: 7,
  // Only from an earlier version of RSL; see version-1-blocks.ts. The ID is a slot.
  narrowed: 8,
  // Like `described` and `dropped`, for an effect that is failing instead of set aside.
  describedFailing: 9,
  droppedFailing: 10,
  // From the leader. Ends an attempt that never ran, although its start was reported.
  withdrawn: 11,
  // The ID is a skipped slot, and the value is the name of a handler. The first is from a member
  // that has ended in that handler, and the second from an operator.
  blamed: 12,
  unblocked: 13,
} as const;

const kindsWithText: readonly unknown[] = [
  updateKinds.setAside,
  updateKinds.described,
  updateKinds.describedFailing,
  updateKinds.blamed,
  updateKinds.unblocked,
];

export type Update = readonly [kind: number, id: number, value: number | string];

/** A command holds a limited number of values. */
export const updatesPerReportMax = 2_048;
const reportHeaderByte = 0xc2; // `false` in MessagePack.
const followUpHeaderByte = 0xc0; // nil

export function encodeReport(updates: readonly Update[]): Uint8Array {
  const tokens: unknown[] = [false];
  for (const [kind, id, value] of updates) tokens.push(kind, id, value);
  return packTokens(tokens);
}

/** The part of a replica that is needed to propose reports. */
export type ReportTarget = Pick<Replica, 'limits' | 'proposeMany'>;

/** Returns as many of the first `updates` as fit into one report, and at least one. */
export function firstReportOf(updates: readonly Update[], { limits }: ReportTarget): Update[] {
  let bytes = 0;
  return updates.slice(0, updatesPerReportMax).filter(([, , value], i) => {
    bytes += 24 + (typeof value === 'string' ? Buffer.byteLength(value) : 0);
    return i === 0 || bytes <= limits.commandBytesMax;
  });
}

/** Resolves with the encoded result of the report, which is the number of items that it changed. */
export const proposeReport = (target: ReportTarget, updates: Update[]): Promise<Uint8Array> =>
  new Promise((resolve, reject) => {
    target.proposeMany([encodeReport(updates)], {
      result: (_, result) => resolve(new Uint8Array(result)),
      error: (_, error) => reject(error),
    });
  });

/** Throws if the command is not an array of tokens. */
const startsWith =
  (headerByte: number) =>
  (bytes: Uint8Array, start: number, end: number): boolean => {
    const position = firstTokenAt(bytes, start);
    return position < end && bytes[position] === headerByte;
  };

export const isReport = startsWith(reportHeaderByte);
export const isFollowUp = startsWith(followUpHeaderByte);

/** A call from an effect's function. Most limits admit it, or the effects could never drain. */
export class FollowUp implements Invocation {
  readonly name: string;
  readonly args: unknown;

  constructor({ args, name }: Invocation) {
    this.name = name;
    this.args = args;
  }
}

/** A decoded report. */
export class Report {
  readonly updates: Update[] = [];

  constructor(tokens: readonly unknown[]) {
    for (let i = 1; i < tokens.length; i += 3) {
      const kind = tokens[i];
      const id = tokens[i + 1];
      const value = tokens[i + 2];
      const hasText = kindsWithText.includes(kind);
      const isValueValid = hasText ? typeof value === 'string' : Number.isSafeInteger(value);
      if (typeof kind !== 'number' || typeof id !== 'number' || !isValueValid)
        throw new Error('the report on pending work is malformed');
      this.updates.push([kind, id, value as number | string]);
    }
  }
}
