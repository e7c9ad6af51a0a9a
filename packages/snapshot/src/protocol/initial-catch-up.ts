/**
 * Makes a replica that has executed nothing install a peer's snapshot, even if the peers' logs
 * still hold every slot. The application's code may have changed since that snapshot, so executing
 * the slots that it covers could produce a different state.
 *
 * When the protocol requests the group's first slot, this class also asks the peers for their
 * snapshots, and holds back the reply until they have answered. If one of them offers a snapshot,
 * the reply and further requests are dropped, which the protocol treats as message loss. The log is
 * used after all once no connected peer offers a snapshot, or if the download keeps failing.
 *
 * A member of a new group votes in the first slot and never requests it, so it is not affected.
 */
import type { ReplicaId, Slot } from '@rsl/core';
import type { Input, ReplicaView, SnapshotMeta } from '@rsl/core/protocol';
import type { SnapshotResponse } from '../messages.ts';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import type { SnapshotOutbox } from './snapshot-outbox.ts';

type MessageInput = Extract<Input, { readonly kind: 'message' }>;

/** After this many failed downloads or installs, the replica uses the log. */
const failuresMax = 3;

export interface InitialCatchUpContext {
  readonly self: ReplicaId;
  readonly options: SnapshotProtocolOptions;
  readonly connected: ReadonlySet<ReplicaId>;
  readonly view: () => ReplicaView;
}

export class InitialCatchUp {
  readonly #context: InitialCatchUpContext;
  /** The group's first slot, from when the protocol requests it until the log is free to use. */
  #slot: Slot | undefined;
  #hasEnded = false;
  /** For each connected peer that has answered: whether it has a snapshot that covers `#slot`. */
  readonly #hasSnapshot = new Map<ReplicaId, boolean>();
  #held: { readonly reply: MessageInput; readonly sinceMs: number } | undefined;
  #failureCount = 0;
  /** For how long a snapshot has been on offer since the last write of a downloaded chunk. */
  #stalledMs = 0;
  #lastTickMs: number | undefined;

  constructor(context: InitialCatchUpContext) {
    this.#context = context;
  }

  /** False if there is neither a `neededSlot` nor a held reply. */
  get isInProgress(): boolean {
    return this.#slot !== undefined || this.#held !== undefined;
  }

  /** The slot that a fetched snapshot must cover. Undefined if no snapshot should be fetched. */
  get neededSlot(): Slot | undefined {
    return this.#isActive() && [...this.#hasSnapshot.values()].includes(true)
      ? this.#slot
      : undefined;
  }

  /** Returns true if the protocol's request for the slots from `fromSlot` on should be sent. */
  onLearnRequest(fromSlot: Slot, out: SnapshotOutbox): boolean {
    if (this.#hasEnded) return true;
    const { connected, view } = this.#context;
    if (fromSlot !== (view().membership.initialState?.slot ?? 0) + 1) return true;
    this.#slot = fromSlot;
    if (this.neededSlot !== undefined) return false;
    // With the purpose `install`, a peer that has no snapshot would save one.
    for (const peer of connected)
      out.send(peer, { kind: 'query', neededSlot: fromSlot, purpose: 'store' });
    return true;
  }

  /** Keeps a reply that contains the first slot for `takeReply`. Returns true if it did. */
  holds(input: MessageInput, nowMs: number): boolean {
    if (this.#slot === undefined) return false;
    const { from, message } = input;
    if (message.kind !== 'learn-reply' || message.fromSlot !== this.#slot) return false;
    if (message.values.length === 0 || from === this.#context.self || !this.#isActive())
      return false;
    this.#held = { reply: input, sinceMs: this.#held?.sinceMs ?? nowMs };
    return true;
  }

  /**
   * Returns the held reply once it is time to execute it. The sender's offer is awaited for longer
   * than other members', because the sender is known to be up. That wait is still bounded, since a
   * peer without the `snapshots` option never answers.
   */
  takeReply(nowMs: number): MessageInput | undefined {
    if (this.#held === undefined) return undefined;
    const { reply, sinceMs } = this.#held;
    const { connected, options, view } = this.#context;
    const prefersSnapshot = this.neededSlot !== undefined;
    const peers = [reply.from, ...view().membership.members.map(({ id }) => id)];
    const silent = peers.filter((peer) => connected.has(peer) && !this.#hasSnapshot.has(peer));
    const waitMs = silent.includes(reply.from) ? options.stallMs : options.offerWaitMs;
    if (!prefersSnapshot && silent.length > 0 && nowMs - sinceMs < waitMs) return undefined;
    this.#held = undefined;
    return prefersSnapshot ? undefined : reply;
  }

  onOffer(peer: ReplicaId, snapshots: readonly SnapshotMeta[]): void {
    const firstSlot = this.#slot;
    if (firstSlot === undefined || !this.#context.connected.has(peer)) return;
    this.#hasSnapshot.set(
      peer,
      snapshots.some(({ slot }) => slot >= firstSlot),
    );
  }

  onDisconnected(peer: ReplicaId): void {
    this.#hasSnapshot.delete(peer);
  }

  onResponse({ kind }: SnapshotResponse): void {
    if (this.#slot === undefined) return;
    if (kind === 'written') this.#stalledMs = 0;
    if (kind === 'copy-failed' || kind === 'install-failed') this.#failureCount += 1;
    if (this.#failureCount >= failuresMax) this.#end();
  }

  onTick(nowMs: number): void {
    if (this.neededSlot !== undefined) this.#stalledMs += nowMs - (this.#lastTickMs ?? nowMs);
    this.#lastTickMs = nowMs;
    // A download that lost its source switches to another snapshot after `noSourceMs`. Leave time
    // for that switch.
    const { noSourceMs, stallMs } = this.#context.options;
    if (this.#stalledMs >= noSourceMs + 2 * stallMs) this.#end();
  }

  #isActive(): boolean {
    if (this.#slot === undefined) return false;
    if (this.#context.view().dispatchedThrough >= this.#slot) this.#end();
    return !this.#hasEnded;
  }

  #end(): void {
    this.#hasEnded = true;
    this.#slot = undefined;
  }
}
