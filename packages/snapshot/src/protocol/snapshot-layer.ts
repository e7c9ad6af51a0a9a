import { ensures, invariant, old } from '@rsl/contracts';
import type {
  Effect,
  Input,
  LayerContext,
  Protocol,
  ReplicaId,
  ReplicaView,
  Slot,
} from '@rsl/core/protocol';
import { imageLayout } from '../image-layout.ts';
import { MembershipNotifier } from './membership-notifier.ts';
import { type SnapshotResponse, snapshotChannel, type SnapshotMessage } from '../messages.ts';
import { DivergenceDetector } from './divergence-detector.ts';
import { SnapshotFetcher } from './snapshot-fetcher.ts';
import { InputBuffer } from './input-buffer.ts';
import type { SnapshotProtocolOptions } from './protocol-options.ts';
import { SnapshotOutbox } from './snapshot-outbox.ts';
import { LogSizeIndex } from './log-size-index.ts';
import { SnapshotServer } from './snapshot-server.ts';
import { computeTruncationPoint } from './truncation.ts';

type Installed = Extract<SnapshotResponse, { readonly kind: 'installed' }>;

/** How often it looks whether the log can be cut, unless something has changed. */
const lookMs = 1_000;

/**
 * Around a protocol that knows slots and no bytes: fetches a snapshot when the protocol is behind
 * what anybody keeps, gives its own to others, and says when the log can be cut. All else passes
 * through, but while a snapshot takes the place of the state: that is one turn for the protocol,
 * however long it takes (R8).
 */
export class SnapshotLayer implements Protocol {
  readonly #inner: Protocol;
  readonly #about: LayerContext;
  readonly #options: SnapshotProtocolOptions;
  readonly #fetcher: SnapshotFetcher;
  readonly #server: SnapshotServer;
  readonly #comparing: DivergenceDetector;
  readonly #kept: InputBuffer;
  readonly #bytes = new LogSizeIndex();
  readonly #connected = new Set<ReplicaId>();
  readonly #telling = new MembershipNotifier();
  readonly #out = new SnapshotOutbox();
  #lookedMs = -Infinity;

  constructor(inner: Protocol, about: LayerContext, options: SnapshotProtocolOptions) {
    this.#inner = inner;
    this.#about = about;
    this.#options = options;
    this.#server = new SnapshotServer(options);
    this.#comparing = new DivergenceDetector({
      self: about.self,
      peers: () => this.#peers(),
      membership: () => this.#inner.view.membership,
    });
    this.#kept = new InputBuffer(options.bufferedInputsMax);
    this.#fetcher = new SnapshotFetcher({
      options,
      randomBelow: about.randomInt,
      peers: () => this.#peers(),
      dispatchedThrough: () => this.#inner.view.dispatchedThrough,
      localSnapshots: () => this.#server.snapshots,
    });
  }

  get view(): ReplicaView {
    const { view } = this.#inner;
    return this.#fetcher.isInstalling ? { ...view, freeSlots: 0 } : view;
  }

  get isIdle(): boolean {
    return this.#inner.isIdle && this.#fetcher.isIdle && this.#server.isIdle;
  }

  /** What it is doing, for whoever watches. */
  get fetchState(): SnapshotFetcher['state'] {
    return this.#fetcher.state;
  }

  /** Bytes of a snapshot that are asked for or here, and not yet written. */
  get inFlightBytes(): number {
    return this.#fetcher.inFlightBytes;
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    const wasInstalling = old(() => this.#fetcher.isInstalling);
    const released = old(() => this.#inner.view.dispatchedThrough);
    this.#route(input, nowMs);
    ensures(
      () => this.#inner.view.dispatchedThrough === released,
      'snap-4 while a snapshot takes the place of the state the protocol stands still (R8)',
      () => wasInstalling && this.#fetcher.isInstalling && input.kind !== 'layer-response',
    );
    invariant(
      () => this.#fetcher.isInstalling || this.#kept.size === 0,
      'snap-5 nothing is kept from the protocol but while a snapshot is installed',
    );
    return this.#out.drain();
  }

  #route(input: Input, nowMs: number): void {
    switch (input.kind) {
      case 'tick':
        return this.#onTick(nowMs);
      case 'connection':
        return this.#onConnection(input, nowMs);
      case 'layer-message':
        if (input.channel !== snapshotChannel) return this.#give(input, nowMs);
        return this.#onWord(input.from, input.message as SnapshotMessage, nowMs);
      case 'layer-response':
        if (input.channel !== snapshotChannel) return this.#give(input, nowMs);
        return this.#onAnswer(input.response as SnapshotResponse, nowMs);
      default:
        return this.#give(input, nowMs);
    }
  }

  // ---- the protocol

  /** Now, or once the snapshot is in place. */
  #give(input: Input, nowMs: number): void {
    if (!this.#fetcher.isInstalling) return this.#pass(input, nowMs);
    switch (input.kind) {
      case 'message':
      case 'layer-message':
      case 'tick':
        // Messages may be lost, and the next tick comes soon.
        return;
      case 'propose': {
        const leader = this.#inner.view.leader?.id;
        return this.#out.add({ kind: 'reject', value: input.value, leader });
      }
      default:
        return this.#kept.add(input);
    }
  }

  #pass(input: Input, nowMs: number): void {
    const effects = this.#inner.step(input, nowMs);
    if (effects.length === 0) return;
    let need: Slot | undefined;
    let told = 0;
    for (let at = 0; at < effects.length; at += 1) {
      const effect = effects[at] as Effect;
      if (effect.kind === 'execute') this.#bytes.add(effect.slot, effect.value.bytes.length);
      else if (effect.kind === 'behind') need = effect.neededSlot;
      const order = this.#telling.notificationBefore(effect);
      if (order === undefined) continue;
      this.#hand(effects.slice(told, at));
      this.#out.request(order);
      told = at;
    }
    this.#hand(told === 0 ? effects : effects.slice(told));
    if (need !== undefined) this.#fetcher.onBehind(need, nowMs, this.#out);
  }

  /** What is behind is fetched here, and told nobody. */
  #hand(effects: readonly Effect[]): void {
    const isBehind = effects.some(({ kind }) => kind === 'behind');
    this.#out.addAll(isBehind ? effects.filter(({ kind }) => kind !== 'behind') : effects);
  }

  #onTick(nowMs: number): void {
    this.#give({ kind: 'tick' }, nowMs);
    this.#server.onTick(nowMs, this.#out);
    this.#fetcher.onTick(nowMs, this.#out);
    if (nowMs - this.#lookedMs >= lookMs) this.#look(nowMs);
  }

  #onConnection(input: Input & { kind: 'connection' }, nowMs: number): void {
    if (input.up) this.#connected.add(input.peer);
    else this.#connected.delete(input.peer);
    this.#server.onConnection(input.peer, input.up, nowMs, this.#out);
    this.#fetcher.onConnection(input.peer, input.up, nowMs, this.#out);
    if (input.up) this.#comparing.onConnected(input.peer, this.#out);
    this.#give(input, nowMs);
  }

  // ---- its own kind, and its other half

  #onWord(from: ReplicaId, word: SnapshotMessage, nowMs: number): void {
    if (from === this.#about.self) return;
    if (word.kind === 'digest') return this.#comparing.onPeerDigest(from, word, this.#out);
    const { executedThrough, role } = this.#inner.view;
    const here = { executedThrough, isLeader: role === 'phase2' };
    this.#server.onMessage(from, word, here, nowMs, this.#out);
    this.#fetcher.onMessage(from, this.#ofThisGroup(word), nowMs, this.#out);
  }

  /**
   * Whoever has snapshots of another group has been given a wrong directory; those of another
   * layout can be loaded by members of another version only.
   */
  #ofThisGroup(word: SnapshotMessage): SnapshotMessage {
    if (word.kind !== 'offer') return word;
    const { group } = this.#inner.view.membership;
    const snapshots = word.snapshots.filter(
      ({ layout, membership }) => membership.group === group && layout === imageLayout,
    );
    return { ...word, snapshots };
  }

  #onAnswer(answer: SnapshotResponse, nowMs: number): void {
    if (answer.kind === 'installed') return this.#onInstalled(answer, nowMs);
    if (answer.kind === 'state-digest') return this.#onCommon(answer);
    if (answer.kind === 'replayed') return this.#onReplayed(answer);
    const wasInstalling = this.#fetcher.isInstalling;
    this.#server.onResponse(answer, nowMs, this.#out);
    this.#fetcher.onResponse(answer, nowMs, this.#out);
    if (answer.kind === 'snapshots') {
      this.#fetcher.onPartialCopy(answer.partialCopy);
      this.#look(nowMs);
    }
    if (wasInstalling && !this.#fetcher.isInstalling) this.#giveKept(nowMs);
  }

  #onCommon({
    digest,
    layout,
    slot,
  }: Extract<SnapshotResponse, { readonly kind: 'state-digest' }>): void {
    this.#comparing.onLocalDigest({ slot, layout, digest }, this.#out);
  }

  /** Said before anything else is executed; from another thread it may come too late to count. */
  #onReplayed({ bytes, slot }: Extract<SnapshotResponse, { readonly kind: 'replayed' }>): void {
    if (slot > this.#bytes.lastSlot) this.#bytes.add(slot, bytes);
  }

  /** The only thing between the order and what was kept meanwhile. */
  #onInstalled({ membership, slot }: Installed, nowMs: number): void {
    if (!this.#fetcher.onInstalled(slot)) return;
    this.#bytes.truncateBefore(slot + 1);
    this.#pass({ kind: 'snapshot-installed', slot, membership }, nowMs);
    ensures(
      () => this.#inner.view.dispatchedThrough >= slot,
      'snap-6 the protocol goes on behind what was installed (R8)',
    );
    this.#giveKept(nowMs);
    this.#look(nowMs);
  }

  #giveKept(nowMs: number): void {
    for (const input of this.#kept.drain()) this.#give(input, nowMs);
  }

  // ---- policy

  /** Cuts what can go of the log; has a leader that does not save copy one. */
  #look(nowMs: number): void {
    this.#lookedMs = nowMs;
    if (this.#fetcher.isInstalling) return;
    const { executedThrough, firstSlot } = this.#inner.view;
    const snapshots = this.#server.snapshots.map(({ slot }) => slot);
    const { pinnedSlots } = this.#server;
    const kept = { snapshots, pinned: pinnedSlots, executedThrough, logSizes: this.#bytes };
    const before = computeTruncationPoint(kept, this.#options);
    if (before > firstSlot) {
      this.#bytes.truncateBefore(before);
      this.#pass({ kind: 'truncate', before }, nowMs);
    }
    this.#copyIfOld(snapshots[0] ?? 0, nowMs);
  }

  #copyIfOld(newest: Slot, nowMs: number): void {
    const { copyAfterBytes, copyAfterSlots } = this.#options;
    const { executedThrough: through, role } = this.#inner.view;
    const bySlots = copyAfterSlots > 0 ? through - copyAfterSlots + 1 : 0;
    const byBytes = copyAfterBytes > 0 ? this.#bytes.firstWithin(copyAfterBytes, through) : 0;
    const need = Math.max(bySlots, byBytes);
    const isOld = newest < need && role === 'phase2';
    this.#fetcher.fetchForStore(isOld ? need : undefined, nowMs, this.#out);
  }

  #peers(): Set<ReplicaId> {
    const { members, previous } = this.#inner.view.membership;
    const peers = new Set(this.#connected);
    for (const { id } of [...members, ...previous]) peers.add(id);
    peers.delete(this.#about.self);
    return peers;
  }
}
