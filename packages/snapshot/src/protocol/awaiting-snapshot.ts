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

/** Read of the log at a time. */
const readBytesMax = 1024 * 1024;
/** A read of the log that has brought nothing is repeated. */
const readAgainMs = 1_000;

type Installed = Extract<Input, { readonly kind: 'snapshot-installed' }>;

export interface AwaitingSnapshotContext {
  readonly self: ReplicaId;
  readonly createProtocol: ProtocolFactory;
  readonly membership: Membership;
  readonly restored: RestoredState;
  readonly bufferedInputsMax: number;
}

/**
 * In the place of a protocol whose state is lost: no snapshot that it has is good, and its log
 * begins behind slot 1 (S6).
 *
 *   waits ── a peer's is installed ─▶ executes what the log has behind it ─▶ begins
 *
 * Until then it promises, votes, answers and executes nothing, as if it were down. Then there is a
 * state and the log behind it, as after any start, and the protocol begins with all that the log
 * remembers of promises and votes. It must not begin earlier: what the log knows to be decided is
 * reported in no 1b as a vote, but counts as released.
 */
export class AwaitingSnapshotProtocol implements Protocol {
  readonly #parts: AwaitingSnapshotContext;
  readonly #kept: InputBuffer;
  #begun: Protocol | undefined;
  #firstSlot: Slot;
  /** The state that took the place of none. */
  #installed: Installed | undefined;
  #dispatchedThrough: Slot = 0;
  #executedThrough: Slot = 0;
  #readMs = -Infinity;

  constructor(parts: AwaitingSnapshotContext) {
    this.#parts = parts;
    this.#firstSlot = parts.restored.firstSlot;
    this.#kept = new InputBuffer(parts.bufferedInputsMax);
  }

  get view(): ReplicaView {
    if (this.#begun !== undefined) return this.#begun.view;
    const { membership, restored } = this.#parts;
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

  /** Somebody has to give it a state. */
  get isIdle(): boolean {
    return this.#begun?.isIdle ?? false;
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    if (this.#begun !== undefined) return this.#begun.step(input, nowMs);
    const effects = this.#take(input, nowMs);
    return this.#isWhole ? [...effects, ...this.#begin(nowMs)] : effects;
  }

  #take(input: Input, nowMs: number): readonly Effect[] {
    switch (input.kind) {
      case 'tick':
        return this.#installed !== undefined ? this.#read(nowMs) : [this.#behind];
      case 'snapshot-installed':
        return this.#onInstalled(input, nowMs);
      case 'message':
        if (input.from !== this.#parts.self || input.message.kind !== 'learn-reply') return [];
        return this.#onRead(input.message, nowMs);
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
        this.#kept.add(input);
        return [];
      default:
        return [];
    }
  }

  /** It has nothing, and needs the slot before the first of its log. */
  get #behind(): Effect {
    const { restored, self } = this.#parts;
    return { kind: 'behind', neededSlot: restored.firstSlot - 1, peer: self };
  }

  /** What is cut is in the snapshot; what the log has behind it stays, and is executed. */
  #onInstalled(input: Installed, nowMs: number): readonly Effect[] {
    const { slot } = input;
    const { firstSlot } = this.#parts.restored;
    requires(
      () => this.#installed === undefined,
      'awaiting-snapshot-1 one state takes the place of none',
    );
    requires(() => slot >= firstSlot - 1, 'awaiting-snapshot-2 the state reaches the log (S6)');
    this.#installed = input;
    this.#dispatchedThrough = slot;
    this.#executedThrough = slot;
    this.#firstSlot = slot + 1;
    const before = slot + 1;
    const installed = [
      { kind: 'installed', slot },
      { kind: 'truncate-log', before },
    ] as const;
    return [...installed, ...this.#read(nowMs)];
  }

  /** The next slots of its own log, one read at a time; those it has are executed first. */
  #read(nowMs: number): readonly Effect[] {
    const { decidedThrough: through } = this.#parts.restored;
    const { self } = this.#parts;
    if (this.#dispatchedThrough >= through || nowMs - this.#readMs < readAgainMs) return [];
    this.#readMs = nowMs;
    const slots = { fromSlot: this.#dispatchedThrough + 1, through, bytesMax: readBytesMax };
    const known = { firstSlot: this.#firstSlot, decidedThrough: through };
    return [{ kind: 'serve', to: self, ...slots, ...known }];
  }

  #onRead({ fromSlot, values }: LearnReply, nowMs: number): readonly Effect[] {
    // One that was repeated comes twice.
    if (this.#installed === undefined || fromSlot !== this.#dispatchedThrough + 1) return [];
    const { membership } = this.#parts;
    const effects = values.map((value, i): Effect => {
      return { kind: 'execute', slot: fromSlot + i, value, membership };
    });
    this.#dispatchedThrough += values.length;
    if (values.length > 0) this.#readMs = -Infinity;
    return [...effects, ...this.#read(nowMs)];
  }

  /** All that the log knows to be decided is executed: nothing is missing any more. */
  get #isWhole(): boolean {
    const { decidedThrough } = this.#parts.restored;
    if (this.#installed === undefined || this.#dispatchedThrough < decidedThrough) return false;
    return this.#executedThrough >= this.#dispatchedThrough;
  }

  #begin(nowMs: number): readonly Effect[] {
    const { createProtocol, membership, restored } = this.#parts;
    const { isAwaitingSnapshot: _, ...remembered } = restored;
    const after = advanceToSnapshot(remembered, this.#dispatchedThrough);
    const begun = createProtocol(membership, { ...after, firstSlot: this.#firstSlot });
    this.#begun = begun;
    ensures(
      () => begun.view.dispatchedThrough === this.#dispatchedThrough,
      'awaiting-snapshot-3 the protocol begins behind what is executed (P7)',
    );
    // What it has loaded may go on in a later configuration than its log knows of: then it has left
    // that one, and must never vote in it again (R2, R8).
    const inputs = [
      ...(this.#installed === undefined ? [] : [this.#installed]),
      ...this.#kept.drain(),
    ];
    return inputs.flatMap((input) => begun.step(input, nowMs));
  }
}
