/** What one call has done, in a form that can be compared with another run of the same call. */
import type { CallError, ObservedCall } from '../execution/call-log.ts';
import { unpackTokens } from '../values/tokens.ts';
import { readValue } from '../values/value-codec.ts';
import { payloadOf, type WorkItem } from '../work/work-item.ts';

export interface RecordedCall {
  readonly call: ObservedCall;
  /** The timers and effects that the call has added, if it has succeeded. */
  added: WorkItem[];
  /** The encoded result. Undefined if the call has failed, or nothing will be compared. */
  result?: Uint8Array | undefined;
  writeCount?: number | undefined;
  /** See `CallLog.hookNumber`. */
  hookNumber?: number;
  error?: CallError;
  /** What is left pending of a timer or a hook that has failed. */
  failedItem?: WorkItem | undefined;
}

/** What a call has done, apart from changing the state. */
export interface CallOutcome {
  readonly result?: unknown;
  readonly error?: CallError;
  readonly effects?: readonly { readonly name: string; readonly args: unknown }[];
  readonly timers?: readonly { name: string; args: unknown; dueAtMs: number }[];
  /** How often the call has written to a state in memory. */
  readonly writes?: number;
}

/** A call that is left out, or a later one that turns out differently because of that. */
export interface CallDifference {
  /** As in the history. A timer that only runs now has just the number of its slot. */
  readonly id: string;
  readonly kind: ObservedCall['kind'];
  readonly name: string;
  readonly args: unknown;
  /** Null if the call has not run in the group, or does not run now. */
  readonly before: CallOutcome | null;
  readonly after: CallOutcome | null;
}

export const idOf = ({ index, slot }: ObservedCall): string => `${slot}.${index}`;

const isSameWork = (a: WorkItem, b: WorkItem | undefined): boolean =>
  a.kind === b?.kind && a.name === b.name && a.payload === b.payload && a.dueAtMs === b.dueAtMs;

export const isSameOutcome = (a: RecordedCall, b: RecordedCall): boolean =>
  a.result !== undefined &&
  b.result !== undefined &&
  Buffer.compare(a.result, b.result) === 0 &&
  a.writeCount === b.writeCount &&
  a.added.length === b.added.length &&
  a.added.every((item, i) => isSameWork(item, b.added[i]));

export function outcomeOf({ added, error, result, writeCount }: RecordedCall): CallOutcome {
  if (error !== undefined) return { error };
  const callOf = (item: WorkItem) => ({ name: item.name, args: payloadOf(item) });
  const effects = added.filter(({ kind }) => kind === 'effect').map(callOf);
  const timers = added
    .filter(({ kind }) => kind === 'timer')
    .map((timer) => ({ ...callOf(timer), dueAtMs: timer.dueAtMs }));
  const value = result && readValue(unpackTokens(result, 0, result.length), /* position */ 1);
  return {
    ...(value !== undefined && { result: value }),
    ...(effects.length > 0 && { effects }),
    ...(timers.length > 0 && { timers }),
    ...(writeCount !== undefined && { writes: writeCount }),
  };
}
