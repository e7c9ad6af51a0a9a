/**
 * Keeps sessions from expiring while their commands or keep-alives wait behind the commands of
 * other clients, or are refused because of them. It sends keep-alives of its own, ahead of the
 * queue. No caller awaits them and they acknowledge nothing, so they may be lost or reordered.
 */
import {
  encodedCommandBytesOf,
  encodeSubBatch,
  subBatchHeaderBytesMax,
} from '../codec/sub-batch.ts';
import type { ReplicaId } from '../paxos/membership.ts';
import { decodeControl, encodeControl } from '../sessions/control.ts';
import type { SessionKey } from '../sessions/session-key.ts';
import type { SessionState } from '../sessions/session-state.ts';
import type { PendingCommands } from './pending-commands.ts';
import { type Call, controlMarker, type ProposalTag } from './proposal-ring.ts';

export interface SessionRenewerOptions {
  readonly self: ReplicaId;
  readonly runId: number;
  /** Returns the session if it is open. Without this, no session is renewed. */
  readonly findSession?: (key: SessionKey) => SessionState | undefined;
}

/** A command counts as waiting once two checks have found it queued. */
const checkIntervalMs = 50;
const renewalsPerTtl = 8;
/** No queue reaches this sequence number, so the results are passed to no caller. */
const unusedSequence = 2 ** 52;

export class SessionRenewer {
  readonly due = new Set<SessionState>();
  readonly #pending: PendingCommands;
  readonly #options: SessionRenewerOptions;
  #checkedAtMs = -Infinity;
  /** The commands below this sequence number were added before the last check. */
  #checkedBefore = 0;

  constructor(pending: PendingCommands, options: SessionRenewerOptions) {
    this.#pending = pending;
    this.#options = options;
  }

  onRefused(session: ProposalTag['session'], command: Uint8Array): void {
    this.renew(session === controlMarker ? keptAliveBy(command) : session);
  }

  renew(session: SessionKey | undefined): void {
    const found = this.#find(session);
    if (found !== undefined) this.due.add(found);
  }

  onTick(nowMs: number): void {
    const previousMs = this.#checkedAtMs;
    if (nowMs - previousMs < checkIntervalMs) return;
    const pending = this.#pending;
    const { ring } = pending;
    if (pending.queuedCount === 0 && this.due.size > 0) this.due.clear();
    let previous: ProposalTag['session'];
    for (const { from, session } of pending.queuedCount === 0 ? [] : this.#listWaiting()) {
      if (session === previous && session !== controlMarker) continue;
      previous = session;
      const found = this.#find(
        session === controlMarker ? keptAliveBy(ring.commandAt(from)) : session,
      );
      if (found === undefined) continue;
      const periodMs = found.ttlMs / renewalsPerTtl;
      if (Math.floor(nowMs / periodMs) > Math.floor(previousMs / periodMs)) this.due.add(found);
    }
    this.#checkedAtMs = nowMs;
    this.#checkedBefore = pending.nextSequence;
  }

  #listWaiting(): Call[] {
    const pending = this.#pending;
    const queued = pending.turns.listWaiting().flatMap((source) => pending.listQueuedCalls(source));
    return queued.filter(({ from }) => from < this.#checkedBefore);
  }

  #find(key: SessionKey | undefined): SessionState | undefined {
    return key && this.#options.findSession?.(key);
  }

  /** Encodes keep-alives for as many of the `due` sessions as fit, but at least for one. */
  takeSubBatch(commandsMax: number, bytesMax: number): Uint8Array {
    const commands: Uint8Array[] = [];
    let bytes = subBatchHeaderBytesMax;
    for (const key of this.due) {
      const command = encodeControl({ kind: 'keep-alive', key, acknowledged: 0 });
      bytes += encodedCommandBytesOf(command.length);
      if (commands.length > 0 && (commands.length >= commandsMax || bytes > bytesMax)) break;
      commands.push(command);
      this.due.delete(key);
    }
    const { runId, self: origin } = this.#options;
    const header = { origin, runId, firstSequence: unusedSequence, isControl: true };
    return encodeSubBatch(header, commands);
  }
}

function keptAliveBy(command: Uint8Array): SessionKey | undefined {
  const control = decodeControl(command);
  return control.kind === 'keep-alive' ? control.key : undefined;
}
