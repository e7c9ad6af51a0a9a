/**
 * The diagnostics channel `rsl:span`, which times the steps on the path of commands and queries;
 * see docs/reference/diagnostics.md. A span covers a frame, an append or a slot, so that a channel
 * without subscribers costs nothing per command.
 */
import { channel } from 'node:diagnostics_channel';
import type { Slot } from '../paxos/slot.ts';
import type { SessionId } from '../sessions/session-key.ts';
import type { DiagnosticSource } from './diagnostics.ts';

/** `count` commands of a client's session, whose sequence numbers start at `firstSequence`. */
export interface CommandRun {
  readonly session: SessionId;
  readonly firstSequence: number;
  readonly count: number;
}

/**
 * What a span has timed. `request` identifies a client's batch of queries by its number and its
 * checksum. `calls` counts the calls that a slot has executed, including those inside multicalls.
 */
export type Span =
  | { readonly step: 'send' | 'receive' | 'answer'; readonly commands: CommandRun }
  | { readonly step: 'send' | 'barrier' | 'query' | 'answer'; readonly request: string }
  | { readonly step: 'append'; readonly slots: readonly Slot[] }
  | { readonly step: 'decide'; readonly slot: Slot }
  | {
      readonly step: 'execute';
      readonly slot: Slot;
      readonly calls: number;
      readonly runs: readonly CommandRun[];
    };

/**
 * A message on `rsl:span`. The times are `process.hrtime` in milliseconds, a clock that all
 * processes of a machine share.
 */
export type SpanMessage = DiagnosticSource &
  Span & { readonly startMs: number; readonly endMs: number };

export const spanChannel = channel('rsl:span');

/** Publishes a span that ends now. Call it only if `spanChannel` has subscribers. */
export function publishSpan(source: DiagnosticSource, span: Span, durationMs = 0): void {
  const endMs = Number(process.hrtime.bigint()) / 1e6;
  const { group, replica } = source;
  spanChannel.publish({ group, replica, startMs: endMs - durationMs, endMs, ...span });
}
