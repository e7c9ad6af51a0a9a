/** One replica in a `PaxosHarness`, with an in-memory log and a recording state machine. */
import { unreachable } from '@rsl/contracts';
import type { Effect } from '../../src/paxos/effect.ts';
import type { Input } from '../../src/paxos/input.ts';
import type { LogRecord } from '../../src/paxos/log-record.ts';
import type { Membership, ReplicaId } from '../../src/paxos/membership.ts';
import type { Message } from '../../src/paxos/messages.ts';
import type { ReplicaView, RestoredState } from '../../src/paxos/protocol.ts';
import { MultiPaxos } from '../../src/paxos/multi-paxos.ts';
import type { Slot } from '../../src/paxos/slot.ts';
import type { Value } from '../../src/paxos/value.ts';
import { batch, settingsOf, stop, textOf, type SettingsOverrides } from './fixture.ts';
import { restoreFromRecords, valuesOf } from './restored-state.ts';

type PersistEffect = Extract<Effect, { kind: 'persist' }>;
type ServeEffect = Extract<Effect, { kind: 'serve' }>;

export interface HarnessReplicaOptions {
  readonly id: ReplicaId;
  readonly membership: Membership;
  readonly overrides: SettingsOverrides;
  readonly isRenewed: boolean;
  readonly nowMs: number;
}

export class HarnessReplica {
  /** Durable records, which survive a crash. */
  readonly disk: LogRecord[] = [];
  /** Writes that are not yet durable, oldest first. */
  writes: PersistEffect[] = [];
  /** The text of every value dispatched to the state machine, in slot order. */
  executed: string[] = [];
  /** Effects that only notify the engine, such as `leading`, `reject` and `violation`. */
  events: Effect[] = [];
  /** The reads for which `read-ready` was emitted. */
  readyReads: number[] = [];
  readonly outgoing: { readonly to: ReplicaId; readonly message: Message }[] = [];
  alive = true;
  /** If false, the test must deliver `executed` itself, which simulates a slow state machine. */
  autoExecute = true;
  firstSlot: Slot = 1;
  paxos: MultiPaxos;
  readonly #options: HarnessReplicaOptions;

  constructor(options: HarnessReplicaOptions) {
    this.#options = options;
    this.paxos = this.#recover(options.nowMs);
  }

  get view(): ReplicaView {
    return this.paxos.view;
  }

  createProposal(text: string): Input {
    return { kind: 'propose', value: text === 'stop' ? stop : batch(text) };
  }

  step(input: Input, nowMs: number): readonly Effect[] {
    if (!this.alive) throw new Error(`replica ${this.#options.id} is down`);
    const effects = this.paxos.step(input, nowMs);
    const before = this.executed.length;
    for (const effect of effects) this.#perform(effect);
    if (this.autoExecute && this.executed.length > before) {
      const through = this.view.dispatchedThrough;
      return [...effects, ...this.step({ kind: 'executed', through }, nowMs)];
    }
    return effects;
  }

  /** Makes the oldest write durable and sends its messages. Self-addressed ones arrive at once. */
  syncOne(nowMs: number): void {
    const write = this.writes.shift();
    if (write === undefined) return;
    this.disk.push(...write.records);
    for (const { to, message } of write.then) {
      const self = this.#options.id;
      if (to === self) this.step({ kind: 'message', from: self, message }, nowMs);
      else this.outgoing.push({ to, message });
    }
  }

  crash(): void {
    this.alive = false;
    this.writes = [];
  }

  restart(nowMs: number): void {
    this.alive = true;
    this.paxos = this.#recover(nowMs);
  }

  #recover(nowMs: number): MultiPaxos {
    const { id, membership, overrides, isRenewed } = this.#options;
    const settings = settingsOf(id, overrides);
    const store = isRenewed ? 'ffffffffffffffff' : settings.store;
    const restored: RestoredState = restoreFromRecords(this.disk, this.firstSlot);
    const values = valuesOf(this.disk);
    // Replay the slots that the log records as decided.
    const replayed = Array.from({ length: restored.decidedThrough }, (_, i) => values.get(i + 1));
    this.executed = replayed.map((value) => (value === undefined ? '(gone)' : textOf(value)));
    return new MultiPaxos(membership, restored, { ...settings, store }, nowMs);
  }

  #perform(effect: Effect): void {
    switch (effect.kind) {
      case 'persist':
        this.writes.push(effect);
        break;
      case 'send':
        this.outgoing.push(effect);
        break;
      case 'execute':
        this.executed.push(textOf(effect.value));
        break;
      case 'read-ready':
        this.readyReads.push(effect.read);
        break;
      case 'serve':
        this.#serve(effect);
        break;
      case 'truncate-log':
        this.firstSlot = effect.before;
        break;
      case 'reject':
      case 'snapshot-needed':
      case 'stopped':
      case 'leading':
      case 'recovered':
      case 'following':
      case 'transfer-reply':
      case 'stalled':
      case 'violation':
        this.events.push(effect);
        break;
      case 'configured':
      case 'set-extra-peers':
      case 'leave-space-for-snapshots':
      case 'reconfiguration-complete':
      case 'installed':
        this.events.push(effect);
        break;
      case 'hashing':
      case 'state-digest':
      case 'snapshot-send':
      case 'snapshot-request':
      case 'change-send':
      case 'change-send-durable':
      case 'change-notification':
        throw new Error(`unexpected ${effect.kind} effect: the harness has no wrappers`);
      default:
        unreachable(effect);
    }
  }

  #serve({ to, fromSlot, through, bytesMax, firstSlot, decidedThrough }: ServeEffect): void {
    const log = valuesOf([...this.disk, ...this.writes.flatMap((w) => w.records)]);
    const values: Value[] = [];
    let bytes = 0;
    for (let slot = fromSlot; slot <= through; slot += 1) {
      const value = log.get(slot);
      if (value === undefined) throw new Error(`slot ${slot} is not in the log`);
      bytes += value.bytes.length;
      if (values.length > 0 && bytes > bytesMax) break;
      values.push(value);
    }
    const message: Message = { kind: 'learn-reply', fromSlot, values, firstSlot, decidedThrough };
    this.outgoing.push({ to, message });
  }
}
