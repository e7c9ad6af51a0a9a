/**
 * Stands in for the protocol of a replica that has lost its state: it has no valid snapshot, and
 * its log starts after slot 1.
 *
 *   wait ── peer's snapshot installed ─▶ replay the rest of the log ─▶ start the real protocol
 *
 * Until the real protocol starts, the replica appears to be down: it does not promise, vote or
 * reply. The real protocol starts as after any restart, with the promises and votes in the log.
 * Starting it before the replay is unsafe. A 1b assumes that the log's decided slots have been
 * dispatched (handed to the state machine), and omits their votes. A new leader could then miss
 * those slots and overwrite a decision.
 */
import { ensures, requires } from '@rsl/contracts';
import {
  type Effect,
  type Input,
  type LearnReply,
  type ProtocolFactory,
  type Membership,
  type Protocol,
  type ReplicaId,
  type ReplicaView,
  type RestoredState,
  advanceToSnapshot,
  type Slot,
} from '@rsl/core/protocol';
import { InputBuffer } from './input-buffer.ts';

const readBytesMax = 1024 * 1024;
/** A log read that returns nothing is retried after this long. */
const readRetryMs = 1_000;

type InstalledInput = Extract<Input, { readonly kind: 'snapshot-installed' }>;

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
  #inner: Protocol | undefined;
  #firstSlot: Slot;
  #installed: InstalledInput | undefined;
  #dispatchedThrough: Slot = 0;
  #executedThrough: Slot = 0;
  #lastReadAtMs = -Infinity;

  constructor(context: AwaitingSnapshotContext) {
    this.#context = context;
    this.#firstSlot = context.restored.firstSlot;
    this.#bufferedInputs = new InputBuffer(context.bufferedInputsMax);
  }

  get view(): ReplicaView {
    if (this.#inner !== undefined) return this.#inner.view;
    const { membership, restored } = this.#context;
    return {
      role: 'follower',
      ballot: restored.promised,
      promised: restored.promised,
      isVoter: false,
      leader: undefined,
      membership,
      firstSlot: this.#firstSlot,
      dispatchedThrough: this.#dispatchedThrough,
      executedThrough: this.#executedThrough,
      proposedThrough: 0,
      freeSlots: 0,
    };
  }

  get isIdle(): boolean {
    return this.#inner?.isIdle ?? false;
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    if (this.#inner !== undefined) return this.#inner.step(input, nowMs);
    const effects = this.#handle(input, nowMs);
    return this.#isReplayed ? [...effects, ...this.#startInner(nowMs)] : effects;
  }

  #handle(input: Input, nowMs: number): readonly Effect[] {
    switch (input.kind) {
      case 'tick':
        return this.#installed !== undefined ? this.#readLog(nowMs) : [this.#snapshotRequest];
      case 'snapshot-installed':
        return this.#onInstalled(input, nowMs);
      case 'message':
        if (input.from !== this.#context.self || input.message.kind !== 'learn-reply') return [];
        return this.#onLogRead(input.message, nowMs);
      case 'executed':
        this.#executedThrough = Math.max(this.#executedThrough, input.through);
        return [];
      case 'propose':
        return [{ kind: 'reject', value: input.value, leader: undefined }];
      case 'read':
      case 'cancel-read':
      case 'storage':
      case 'layer-response':
      case 'connection':
        this.#bufferedInputs.add(input);
        return [];
      default:
        return [];
    }
  }

  /** Requests a snapshot that covers every slot before the start of the log. */
  get #snapshotRequest(): Effect {
    const { restored, self } = this.#context;
    return { kind: 'snapshot-needed', neededSlot: restored.firstSlot - 1, peer: self };
  }

  /** Truncates the log up to the snapshot, and starts replaying the rest. */
  #onInstalled(input: InstalledInput, nowMs: number): readonly Effect[] {
    const { slot } = input;
    const { firstSlot } = this.#context.restored;
    requires(
      () => this.#installed === undefined,
      'awaiting-snapshot-1 only one snapshot is installed',
    );
    // No slot may be missing between the snapshot and the start of the log.
    requires(() => slot >= firstSlot - 1, 'awaiting-snapshot-2 the snapshot reaches the log (S6)');
    this.#installed = input;
    this.#dispatchedThrough = slot;
    this.#executedThrough = slot;
    this.#firstSlot = slot + 1;
    return [
      { kind: 'installed', slot },
      { kind: 'truncate-log', before: slot + 1 },
      ...this.#readLog(nowMs),
    ];
  }

  /** Reads the next slots of the local log by serving them to itself, as it would to a peer. */
  #readLog(nowMs: number): readonly Effect[] {
    const { decidedThrough: through } = this.#context.restored;
    const { self } = this.#context;
    if (this.#dispatchedThrough >= through || nowMs - this.#lastReadAtMs < readRetryMs) return [];
    this.#lastReadAtMs = nowMs;
    const slots = { fromSlot: this.#dispatchedThrough + 1, through, bytesMax: readBytesMax };
    const bounds = { firstSlot: this.#firstSlot, decidedThrough: through };
    return [{ kind: 'serve', to: self, ...slots, ...bounds }];
  }

  #onLogRead({ fromSlot, values }: LearnReply, nowMs: number): readonly Effect[] {
    // A retried read can be answered twice.
    if (this.#installed === undefined || fromSlot !== this.#dispatchedThrough + 1) return [];
    const { membership } = this.#context;
    const effects = values.map((value, i): Effect => {
      return { kind: 'execute', slot: fromSlot + i, value, membership };
    });
    this.#dispatchedThrough += values.length;
    if (values.length > 0) this.#lastReadAtMs = -Infinity;
    return [...effects, ...this.#readLog(nowMs)];
  }

  /** True once every slot that the log records as decided has been executed. */
  get #isReplayed(): boolean {
    const { decidedThrough } = this.#context.restored;
    if (this.#installed === undefined || this.#dispatchedThrough < decidedThrough) return false;
    return this.#executedThrough >= this.#dispatchedThrough;
  }

  #startInner(nowMs: number): readonly Effect[] {
    const { createProtocol, membership, restored } = this.#context;
    const { isAwaitingSnapshot: _, ...logState } = restored;
    const advanced = advanceToSnapshot(logState, this.#dispatchedThrough);
    const inner = createProtocol(membership, { ...advanced, firstSlot: this.#firstSlot });
    this.#inner = inner;
    ensures(
      () => inner.view.dispatchedThrough === this.#dispatchedThrough,
      'awaiting-snapshot-3 the protocol starts after the last executed slot (P7)',
    );
    // The snapshot may be from a later configuration than the log. Deliver `snapshot-installed`
    // first, so that the protocol never votes in the earlier configuration again.
    const installed = this.#installed === undefined ? [] : [this.#installed];
    const inputs = [...installed, ...this.#bufferedInputs.drain()];
    return inputs.flatMap((input) => inner.step(input, nowMs));
  }
}
