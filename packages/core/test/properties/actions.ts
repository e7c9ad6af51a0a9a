import fc, { type Arbitrary } from 'fast-check';
import { sealValue } from '../../src/codec/checksum.ts';
import { stopByte } from '../../src/paxos/value.ts';
import { batch } from '../paxos/fixture.ts';
import type { ModelCluster } from './model-cluster.ts';

/** What may happen next; letters are picked by their place in the bag, modulo its size. */
export type Action =
  | { readonly kind: 'deliver' | 'drop' | 'repeat'; readonly messageIndex: number }
  /** So many times: one write of everybody is durable, and the oldest letter arrives. */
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
  /** Many stand, and much is lost: votes of several ballots meet in one slot. */
  readonly duels?: boolean;
  readonly losesVotesOf?: number;
}

const nat = (max: number) => fc.nat({ max });
const one = <K extends string>(kind: K) => fc.constant(kind);

export function arbitraryActions(mix: ActionProfile): Arbitrary<Action[]> {
  const id = fc.integer({ min: 1, max: mix.voters });
  const loses = mix.losesVotesOf === undefined ? fc.constant(false) : fc.boolean();
  const duels = mix.duels === true;
  const last = mix.stops === true ? nat(20).map((n) => n === 7) : fc.constant(false);
  const weighted = <T extends Action>(weight: number, arbitrary: Arbitrary<T>) => ({
    weight,
    arbitrary: arbitrary as Arbitrary<Action>,
  });
  const action = fc.oneof(
    weighted(14, fc.record({ kind: one('deliver'), messageIndex: nat(7) })),
    weighted(duels ? 5 : 2, fc.record({ kind: one('drop'), messageIndex: nat(7) })),
    weighted(2, fc.record({ kind: one('repeat'), messageIndex: nat(7) })),
    weighted(duels ? 9 : 5, fc.record({ kind: one('flow'), messageCount: nat(duels ? 5 : 12) })),
    weighted(8, fc.record({ kind: one('sync'), id })),
    weighted(duels ? 6 : 2, fc.record({ kind: one('campaign'), id })),
    weighted(6, fc.record({ kind: one('propose'), id, isStop: last })),
    weighted(3, fc.record({ kind: one('executed'), id, lag: nat(2) })),
    weighted(2, fc.record({ kind: one('turn-end'), id })),
    weighted(4, fc.record({ kind: one('tick'), id, ms: nat(700) })),
    weighted(1, fc.record({ kind: one('crash'), id, writesKept: nat(3), losesVote: loses })),
    weighted(2, fc.record({ kind: one('start'), id })),
    weighted(2, fc.record({ kind: one('read'), id })),
    weighted(
      mix.truncates === true ? 1 : 0,
      fc.record({ kind: one('truncate'), id, retainedSlots: nat(3) }),
    ),
  );
  return fc.array(action, { maxLength: mix.actions, size: 'max' });
}

export class ActionRunner {
  readonly #world: ModelCluster;
  readonly #mix: ActionProfile;
  #proposals = 0;

  constructor(world: ModelCluster, mix: ActionProfile) {
    this.#world = world;
    this.#mix = mix;
  }

  run(action: Action): void {
    const world = this.#world;
    switch (action.kind) {
      case 'deliver':
      case 'drop':
      case 'repeat':
        return this.#onLetter(action.kind, action.messageIndex);
      case 'flow':
        return this.syncAndDeliver(action.messageCount);
      case 'sync':
        return world.sync(action.id);
      case 'start':
        return world.start(action.id);
      case 'read':
        return world.read(action.id);
      case 'campaign':
      case 'turn-end':
        world.trace.push(`${action.id} ${action.kind}`);
        return void world.step(action.id, { kind: action.kind });
      case 'propose':
        return void this.propose(action.id, action.isStop);
      case 'executed':
        return this.reportExecuted(action.id, action.lag);
      case 'tick':
        world.nowMs += action.ms;
        world.trace.push(`${action.id} tick at ${world.nowMs}`);
        return void world.step(action.id, { kind: 'tick' });
      case 'crash': {
        const loses = action.losesVote && action.id === this.#mix.losesVotesOf;
        return world.crash(action.id, action.writesKept, loses);
      }
      case 'truncate':
        return this.#truncate(action.id, action.retainedSlots);
    }
  }

  /** The text that was proposed; the replica need not lead. */
  propose(id: number, last = false): string {
    this.#proposals += 1;
    const text = `c${this.#proposals}`;
    this.#world.trace.push(`${id} is asked to propose ${last ? 'a stop' : text}`);
    const value = last ? sealValue(Uint8Array.of(stopByte, this.#proposals)) : batch(text);
    this.#world.step(id, { kind: 'propose', value });
    return text;
  }

  /** The state machine has executed everything but the newest `behind` slots. */
  reportExecuted(id: number, behind: number): void {
    const { replica } = this.#world.node(id);
    if (replica === undefined) return;
    const { dispatchedThrough, executedThrough } = replica.view;
    const through = dispatchedThrough - behind;
    if (through > executedThrough) this.#world.step(id, { kind: 'executed', through });
  }

  syncAndDeliver(letters: number): void {
    for (let i = 0; i < letters; i += 1) {
      for (const id of this.#world.nodes.keys()) this.#world.sync(id);
      const letter = this.#world.inFlight.shift();
      if (letter !== undefined) this.#world.deliver(letter);
    }
  }

  #onLetter(what: 'deliver' | 'drop' | 'repeat', place: number): void {
    const { inFlight } = this.#world;
    const letter = inFlight[place % Math.max(1, inFlight.length)];
    if (letter === undefined) return;
    if (what !== 'repeat') inFlight.splice(inFlight.indexOf(letter), 1);
    if (what !== 'drop') this.#world.deliver(letter);
  }

  #truncate(id: number, back: number): void {
    const { replica } = this.#world.node(id);
    if (replica === undefined) return;
    const before = Math.max(1, replica.view.executedThrough + 1 - back);
    this.#world.trace.push(`${id} truncates before ${before}`);
    this.#world.step(id, { kind: 'truncate', before });
  }
}
