/**
 * The states of one replica and the transitions between them, computed on demand and remembered.
 * This is the only part of the search that runs the protocol. The rest works with numbers.
 */
import type { ReplicaId } from '@rsl/core';
import { describe, type Event, isArrival, isClaim, type Output } from '../model/events.ts';
import { Violation } from '../model/invariants.ts';
import type { Group } from '../model/protocol.ts';
import { ModelReplica } from '../model/replica.ts';
import { Fingerprinter, omittedFieldsOf } from './fingerprint.ts';

/** Gives equal items the same number, counting from 0. */
export class Numbering<T> {
  readonly #items: T[] = [];
  readonly #numbers = new Map<string, number>();

  numberOf(key: string, item: T): number {
    let number = this.#numbers.get(key);
    if (number === undefined) this.#numbers.set(key, (number = this.#items.push(item) - 1));
    return number;
  }

  at(number: number): T {
    return this.#items[number] as T;
  }
}

/** The messages, facts, claims and violations of all replicas. */
export type Outputs = Numbering<Output | Violation>;

export interface LocalGraphOptions {
  readonly group: Group;
  readonly id: ReplicaId;
  /** The replica's events in the scenario's setup. */
  readonly setup: readonly Event[];
  readonly outputs: Outputs;
  readonly checkMemory: () => void;
}

export interface LocalState {
  readonly number: number;
  /** One way to reach this state. Undefined for the first state. */
  readonly origin: { readonly state: LocalState; readonly event: number } | undefined;
  /** The events that need no other replica. */
  readonly actions: readonly number[];
  /** By event number. */
  readonly transitions: (Transition | undefined)[];
  /** True once the search has reached this state. */
  isReached: boolean;
}

export interface Transition {
  /** Undefined if the event violates an invariant, or if the bounds do not allow it. */
  readonly target: LocalState | undefined;
  /** The numbers of the messages and facts, in ascending order. Equal lists are the same array. */
  readonly outputs: readonly number[];
  /** The numbers of the claims, or of the violation. */
  readonly claims: readonly number[];
}

const none: readonly number[] = [];
const impossible: Transition = { target: undefined, outputs: none, claims: none };
/** The transition of an event that must wait until a write has completed. */
export const postponed: Transition = { ...impossible };

export class LocalGraph {
  readonly id: ReplicaId;
  readonly events = new Numbering<Event>();
  readonly outputs: Outputs;
  readonly states: LocalState[] = [];
  transitionCount = 0;
  readonly #options: LocalGraphOptions;
  readonly #fingerprinter: Fingerprinter;
  readonly #lists = new Numbering<readonly number[]>();
  readonly #byFingerprint = new Map<string, LocalState>();
  /** The replica that ran the last event, and the state that it is in. */
  #live: { readonly replica: ModelReplica; readonly state: LocalState } | undefined;

  constructor(options: LocalGraphOptions) {
    this.#options = options;
    this.id = options.id;
    this.outputs = options.outputs;
    const bounds = options.group.scenario.replicas[this.id - 1] ?? {};
    this.#fingerprinter = new Fingerprinter(omittedFieldsOf(bounds));
  }

  async firstState(): Promise<LocalState> {
    return this.states[0] ?? this.#stateOf(await this.#rebuild([]), undefined);
  }

  /** Runs an event on the real protocol. Call it only if `state.transitions` lacks the event. */
  async addTransition(state: LocalState, event: number): Promise<Transition> {
    const replica =
      this.#live?.state === state ? this.#live.replica : await this.#rebuild(this.pathTo(state));
    this.#live = { replica, state };
    let transition = replica.isAwaitingDisk ? postponed : impossible;
    if (replica.allows(this.events.at(event))) transition = await this.#run(replica, state, event);
    state.transitions[event] = transition;
    return transition;
  }

  async #run(replica: ModelReplica, state: LocalState, event: number): Promise<Transition> {
    this.#live = undefined;
    this.transitionCount += 1;
    this.#options.checkMemory();
    let outputs: Output[];
    try {
      outputs = await replica.perform(this.events.at(event));
    } catch (error) {
      const violation = Violation.from(error);
      return { ...impossible, claims: [this.outputs.numberOf(violation.message, violation)] };
    }
    if (replica.isOutOfBounds) return impossible;
    const target = this.#stateOf(replica, { state, event });
    this.#live = { replica, state: target };
    return {
      target,
      outputs: this.#numbersOf(outputs.filter((output) => !isClaim(output))),
      claims: this.#numbersOf(outputs.filter(isClaim)),
    };
  }

  #numbersOf(outputs: readonly Output[]): readonly number[] {
    if (outputs.length === 0) return none;
    const numbers = outputs.map((output) => this.outputs.numberOf(keyOf(output), output));
    const sorted = [...new Set(numbers)].sort((a, b) => a - b);
    return this.#lists.at(this.#lists.numberOf(sorted.join(), sorted));
  }

  #stateOf(replica: ModelReplica, origin: LocalState['origin']): LocalState {
    const key = this.#fingerprinter.hash(replica);
    let state = this.#byFingerprint.get(key);
    if (state !== undefined) return state;
    const actions = replica.actions.map((action) => this.events.numberOf(action.text, action));
    state = { number: this.states.length, origin, actions, transitions: [], isReached: false };
    this.states.push(state);
    this.#byFingerprint.set(key, state);
    return state;
  }

  pathTo(state: LocalState): Event[] {
    const path: Event[] = [];
    for (let { origin } = state; origin !== undefined; origin = origin.state.origin)
      path.push(this.events.at(origin.event));
    return path.reverse();
  }

  /** The protocol's objects cannot be copied, so this runs the events again on new ones. */
  async #rebuild(path: readonly Event[]): Promise<ModelReplica> {
    const flags = globalThis as unknown as { CONTRACTS: boolean };
    const hadContracts = flags.CONTRACTS;
    flags.CONTRACTS = false; // They held the first time.
    try {
      const replica = await ModelReplica.start(this.#options.group, this.id);
      for (const event of this.#options.setup) await replica.perform(event);
      replica.endSetup();
      for (const event of path) await replica.perform(event);
      return replica;
    } finally {
      flags.CONTRACTS = hadContracts;
    }
  }
}

export function keyOf(output: Output): string {
  if (isArrival(output)) return `${output.to} ${output.text}`;
  if (output.kind !== 'configuration') return output.text;
  return `${output.text} ${describe(output.membership)}`;
}
