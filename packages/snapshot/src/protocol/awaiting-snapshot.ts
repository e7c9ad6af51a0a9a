/**
 * Wraps the protocol of a replica that has lost its state: it has no valid snapshot, and its log
 * has been truncated, its state machine holds a state that does not match the log, or it has
 * diverged. The log still holds the replica's promise and votes, so the protocol runs and votes,
 * but it executes nothing and does not lead until a peer's snapshot is installed.
 *
 * For example, suppose that the log starts at slot 101 and is decided through slot 150. The inner
 * protocol starts as if it had executed slots 1 to 100. It gets slots 101 to 150 as its `backlog`:
 * it reports them as decided in a 1b, but does not execute them yet.
 *
 * IDs such as (S6) refer to rules in docs/internals/protocol.md.
 */
import { requires } from '@rsl/contracts';
import type { Membership, ReplicaId } from '@rsl/core';
import type {
  Effect,
  Input,
  Protocol,
  ProtocolFactory,
  ReplicaView,
  RestoredState,
} from '@rsl/core/protocol';
import { affectsVotes, InputBuffer } from './input-buffer.ts';

type InstalledInput = Extract<Input, { readonly kind: 'snapshot-installed' }>;
type Message = Extract<Input, { readonly kind: 'message' }>['message'];

export interface AwaitingSnapshotContext {
  readonly self: ReplicaId;
  readonly createProtocol: ProtocolFactory;
  readonly membership: Membership;
  readonly restored: RestoredState;
  readonly bufferedInputsMax: number;
}

export class AwaitingSnapshotProtocol implements Protocol {
  readonly #context: AwaitingSnapshotContext;
  readonly #bufferedInputs: InputBuffer;
  readonly #inner: Protocol;
  #stage: 'new' | 'waiting' | 'installed' = 'new';

  constructor(context: AwaitingSnapshotContext) {
    this.#context = context;
    this.#bufferedInputs = new InputBuffer(context.bufferedInputsMax);
    const { isAwaitingSnapshot: _, ...log } = context.restored;
    const backlog = [{ from: log.firstSlot, through: log.decidedThrough }, ...(log.backlog ?? [])];
    const restored = { ...log, backlog, decidedThrough: log.firstSlot - 1 };
    this.#inner = context.createProtocol(context.membership, restored);
  }

  /**
   * Until a snapshot is installed, the view shows a non-voter with no leader, so that callers avoid
   * this replica. The inner protocol still votes.
   */
  get view(): ReplicaView {
    const { view } = this.#inner;
    if (this.#stage === 'installed') return view;
    return { ...view, isVoter: false, leader: undefined, dispatchedThrough: 0, executedThrough: 0 };
  }

  get isIdle(): boolean {
    return this.#stage === 'installed' && this.#inner.isIdle;
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    if (this.#stage === 'installed') return this.#inner.step(input, nowMs);
    if (this.#stage === 'waiting') return this.#handle(input, nowMs);
    this.#stage = 'waiting';
    // On the first input, put the inner protocol into its `loading` state, so that it executes
    // nothing during the wait.
    const effects = this.#inner.step({ kind: 'loading', isLoading: true }, nowMs);
    return [...effects, ...this.#handle(input, nowMs)];
  }

  #handle(input: Input, nowMs: number): readonly Effect[] {
    switch (input.kind) {
      case 'tick':
        return [...this.#inner.step(input, nowMs), this.#snapshotRequest];
      case 'snapshot-installed':
        return this.#onInstalled(input, nowMs);
      case 'message':
        return this.#abstainsFrom(input.message) ? [] : this.#inner.step(input, nowMs);
      case 'propose':
        return [{ kind: 'reject', value: input.value, leader: undefined }];
      case 'read':
      case 'cancel-read':
      case 'change-submission':
      case 'connection':
        this.#bufferedInputs.add(input);
        return [];
      default:
        return affectsVotes(input) ? this.#inner.step(input, nowMs) : [];
    }
  }

  /**
   * Ignores the 1a messages of even rounds. This replica's 1b reports its truncated slots as
   * decided, so the leader must fetch them, but the lost snapshot may have been their only decided
   * copy. A quorum without this replica recovers those slots from its votes instead. Odd rounds are
   * answered, because there may be no such quorum.
   *
   * The choice depends only on the ballot, so all waiting replicas make the same one. Each campaign
   * raises the round by one, so both kinds of round occur.
   */
  #abstainsFrom(message: Message): boolean {
    return message.kind === '1a' && message.ballot.round % 2 === 0;
  }

  /** Requests a snapshot that includes all slots before the log's first slot, and at least one. */
  get #snapshotRequest(): Effect {
    const { restored, self } = this.#context;
    return { kind: 'snapshot-needed', neededSlot: Math.max(1, restored.firstSlot - 1), peer: self };
  }

  #onInstalled(input: InstalledInput, nowMs: number): readonly Effect[] {
    const { slot } = input;
    const { firstSlot } = this.#context.restored;
    requires(
      () => slot >= firstSlot - 1,
      'awaiting-snapshot-2: no slot is missing between the snapshot and the log (S6)',
    );
    this.#stage = 'installed';
    // The inner protocol started at slot `firstSlot - 1`, and emits `installed` only for a later
    // slot. For a snapshot of exactly that slot, emit the effect here.
    const installed: Effect[] = slot < firstSlot ? [{ kind: 'installed', slot }] : [];
    const loaded = { kind: 'loading', isLoading: false } as const;
    const inputs = [input, loaded, ...this.#bufferedInputs.drain()];
    return [...installed, ...inputs.flatMap((next) => this.#inner.step(next, nowMs))];
  }
}
