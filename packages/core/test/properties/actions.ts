/** Generates random actions for a `ModelCluster` and applies them. */
import * as fc from 'fast-check';
import { sealValue } from '../../src/codec/checksum.ts';
import { stopKindByte } from '../../src/paxos/value.ts';
import { batch } from '../paxos/fixture.ts';
import type { ModelCluster } from './model-cluster.ts';

/** One step of a run. `messageIndex` selects an in-flight message, modulo their number. */
export type Action =
  | { readonly kind: 'deliver' | 'drop' | 'repeat'; readonly messageIndex: number }
  /** Repeats `messageCount` times: sync one write on every replica, deliver the oldest message. */
  | { readonly kind: 'flow'; readonly messageCount: number }
  | { readonly kind: 'sync' | 'campaign' | 'start' | 'read' | 'turn-end'; readonly id: number }
  | { readonly kind: 'propose'; readonly id: number; readonly isStop: boolean }
  | { readonly kind: 'executed'; readonly id: number; readonly lag: number }
  | { readonly kind: 'tick'; readonly id: number; readonly ms: number }
  | {
      readonly kind: 'crash';
      readonly id: number;
      readonly writesKept: number;
      readonly losesVote: boolean;
    }
  | { readonly kind: 'truncate'; readonly id: number; readonly retainedSlots: number };

export interface ActionProfile {
  readonly voters: number;
  readonly actions: number;
  readonly stops?: boolean;
  readonly truncates?: boolean;
  /** Frequent campaigns and message loss, so that slots collect votes from several ballots. */
  readonly duels?: boolean;
  /** The replica whose newest vote may become unreadable in a crash. */
  readonly losesVotesOf?: number;
}

const nat = (max: number) => fc.nat({ max });
const literal = <K extends string>(kind: K) => fc.constant(kind);

export function arbitraryActions(profile: ActionProfile): fc.Arbitrary<Action[]> {
  const id = fc.integer({ min: 1, max: profile.voters });
  const losesVote = profile.losesVotesOf === undefined ? fc.constant(false) : fc.boolean();
  const duels = profile.duels === true;
  const isStop = profile.stops === true ? nat(20).map((n) => n === 7) : fc.constant(false);
  const weighted = <T extends Action>(weight: number, arbitrary: fc.Arbitrary<T>) => ({
    weight,
    arbitrary: arbitrary as fc.Arbitrary<Action>,
  });
  const action = fc.oneof(
    weighted(14, fc.record({ kind: literal('deliver'), messageIndex: nat(7) })),
    weighted(duels ? 5 : 2, fc.record({ kind: literal('drop'), messageIndex: nat(7) })),
    weighted(2, fc.record({ kind: literal('repeat'), messageIndex: nat(7) })),
    weighted(
      duels ? 9 : 5,
      fc.record({ kind: literal('flow'), messageCount: nat(duels ? 5 : 12) }),
    ),
    weighted(8, fc.record({ kind: literal('sync'), id })),
    weighted(duels ? 6 : 2, fc.record({ kind: literal('campaign'), id })),
    weighted(6, fc.record({ kind: literal('propose'), id, isStop })),
    weighted(3, fc.record({ kind: literal('executed'), id, lag: nat(2) })),
    weighted(2, fc.record({ kind: literal('turn-end'), id })),
    weighted(4, fc.record({ kind: literal('tick'), id, ms: nat(700) })),
    weighted(1, fc.record({ kind: literal('crash'), id, writesKept: nat(3), losesVote })),
    weighted(2, fc.record({ kind: literal('start'), id })),
    weighted(2, fc.record({ kind: literal('read'), id })),
    weighted(
      profile.truncates === true ? 1 : 0,
      fc.record({ kind: literal('truncate'), id, retainedSlots: nat(3) }),
    ),
  );
  return fc.array(action, { maxLength: profile.actions, size: 'max' });
}

export class ActionRunner {
  readonly #cluster: ModelCluster;
  readonly #profile: ActionProfile;
  #proposalCount = 0;

  constructor(cluster: ModelCluster, profile: ActionProfile) {
    this.#cluster = cluster;
    this.#profile = profile;
  }

  run(action: Action): void {
    const cluster = this.#cluster;
    switch (action.kind) {
      case 'deliver':
      case 'drop':
      case 'repeat':
        return this.#onMessage(action.kind, action.messageIndex);
      case 'flow':
        return this.syncAndDeliver(action.messageCount);
      case 'sync':
        return cluster.sync(action.id);
      case 'start':
        return cluster.start(action.id);
      case 'read':
        return cluster.read(action.id);
      case 'campaign':
      case 'turn-end':
        cluster.trace.push(`${action.id} ${action.kind}`);
        cluster.step(action.id, { kind: action.kind });
        return;
      case 'propose':
        this.propose(action.id, action.isStop);
        return;
      case 'executed':
        return this.reportExecuted(action.id, action.lag);
      case 'tick':
        cluster.nowMs += action.ms;
        cluster.trace.push(`${action.id} tick at ${cluster.nowMs}`);
        cluster.step(action.id, { kind: 'tick' });
        return;
      case 'crash': {
        const losesVote = action.losesVote && action.id === this.#profile.losesVotesOf;
        return cluster.crash(action.id, action.writesKept, losesVote);
      }
      case 'truncate':
        return this.#truncate(action.id, action.retainedSlots);
    }
  }

  /** Submits a unique value to the replica, which need not be the leader, and returns its text. */
  propose(id: number, isStop = false): string {
    this.#proposalCount += 1;
    const text = `c${this.#proposalCount}`;
    this.#cluster.trace.push(`${id} is asked to propose ${isStop ? 'a stop' : text}`);
    const value = isStop
      ? sealValue(Uint8Array.of(stopKindByte, this.#proposalCount))
      : batch(text);
    this.#cluster.step(id, { kind: 'propose', value });
    return text;
  }

  /** Reports that the state machine has executed all but the last `lag` dispatched slots. */
  reportExecuted(id: number, lag: number): void {
    const { replica } = this.#cluster.node(id);
    if (replica === undefined) return;
    const { dispatchedThrough, executedThrough } = replica.view;
    const through = dispatchedThrough - lag;
    if (through > executedThrough) this.#cluster.step(id, { kind: 'executed', through });
  }

  syncAndDeliver(messageCount: number): void {
    for (let i = 0; i < messageCount; i += 1) {
      for (const id of this.#cluster.nodes.keys()) this.#cluster.sync(id);
      const envelope = this.#cluster.inFlight.shift();
      if (envelope !== undefined) this.#cluster.deliver(envelope);
    }
  }

  #onMessage(kind: 'deliver' | 'drop' | 'repeat', index: number): void {
    const { inFlight } = this.#cluster;
    const envelope = inFlight[index % Math.max(1, inFlight.length)];
    if (envelope === undefined) return;
    if (kind !== 'repeat') inFlight.splice(inFlight.indexOf(envelope), 1);
    if (kind !== 'drop') this.#cluster.deliver(envelope);
  }

  #truncate(id: number, retainedSlots: number): void {
    const { replica } = this.#cluster.node(id);
    if (replica === undefined) return;
    const before = Math.max(1, replica.view.executedThrough + 1 - retainedSlots);
    this.#cluster.trace.push(`${id} truncates before ${before}`);
    this.#cluster.step(id, { kind: 'truncate', before });
  }
}
