/**
 * Sets of states of one replica, each closed under the steps that have no outputs. Equal sets are
 * the same object, and every operation on a set is computed only once.
 */
import { hash } from 'node:crypto';
import type { LocalGraph, LocalState, Transition } from './local-graph.ts';
import type { ObsoleteMessages } from './obsolete-messages.ts';

/** For each key, its *cost*: the fewest steps of this replica that lead to it. */
export type Costs<Key> = Map<Key, number>;

/** The states that a replica may be in, and the events that the others have made possible. */
export interface StateSet {
  readonly number: number;
  readonly costs: Costs<LocalState>;
  readonly costMin: number;
  /** In ascending order, without the obsolete events. */
  readonly inbox: readonly number[];
  readonly moves: readonly Move[];
  /** The remembered results of `needs` and `apply`. */
  readonly needsEvent: (boolean | undefined)[];
  readonly derived: Map<string, StateSet>;
}

/** The steps from a set that have the same outputs. */
export interface Move {
  readonly outputs: readonly number[];
  /** The cost after the cheapest of the steps. */
  cost: number;
  /** True if a step leads out of the set, or is a cheaper way to one of its states. */
  addsStates: boolean;
  claims: Costs<number> | undefined;
}

export type Operation =
  /** Another replica has made `event` possible. */
  | { readonly kind: 'receive'; readonly event: number }
  /** The replica takes one of the moves with these indexes. With `allow`, it may also take none. */
  | { readonly kind: 'take' | 'allow'; readonly moves: readonly number[] };

/** `cost` is the cost after the step. */
type StepVisitor = (step: Transition, cost: number, from: LocalState, event: number) => void;

/** Lets a state's number and its cost share one number. */
const costMax = 2 ** 16;

export class StateSets {
  readonly graph: LocalGraph;
  readonly #obsolete: ObsoleteMessages;
  readonly #byKey = new Map<string, StateSet>();

  constructor(graph: LocalGraph, obsolete: ObsoleteMessages) {
    this.graph = graph;
    this.#obsolete = obsolete;
  }

  async first(): Promise<StateSet> {
    return this.#close(new Map([[await this.graph.firstState(), 0]]), []);
  }

  /** True unless `event` is in the inbox already, or obsolete. */
  async needs(set: StateSet, event: number): Promise<boolean> {
    return (set.needsEvent[event] ??=
      !set.inbox.includes(event) && !(await this.#obsolete.assume(event, set.costs)));
  }

  apply(set: StateSet, operation: Operation): StateSet | Promise<StateSet> {
    const argument = operation.kind === 'receive' ? operation.event : operation.moves.join();
    const key = operation.kind + argument;
    const remember = (result: StateSet): StateSet => {
      set.derived.set(key, result);
      return result;
    };
    return set.derived.get(key) ?? this.#compute(set, operation).then(remember);
  }

  #compute(set: StateSet, operation: Operation): Promise<StateSet> {
    const costs: Costs<LocalState> = new Map(operation.kind === 'take' ? [] : set.costs);
    if (operation.kind === 'receive') {
      const inbox = [...set.inbox, operation.event].sort((a, b) => a - b);
      return this.#close(costs, inbox);
    }
    const taken = outputsOf(set, operation);
    forEachStep(set, ({ outputs, target }, cost) => {
      if (target !== undefined && taken.includes(outputs)) lower(costs, target, cost);
    });
    return this.#close(costs, set.inbox);
  }

  /** Adds the states that steps without outputs lead to, cheapest first. */
  async #close(costs: Costs<LocalState>, events: readonly number[]): Promise<StateSet> {
    const byCost: LocalState[][] = [];
    for (const [state, cost] of costs) (byCost[cost] ??= []).push(state);
    const costMin = byCost.findIndex((states) => states !== undefined);
    for (let cost = costMin; cost < byCost.length; cost += 1) {
      for (const state of byCost[cost] ?? []) {
        if (costs.get(state) !== cost) continue;
        state.isReached = true;
        for (const list of [state.actions, events]) {
          for (const event of list) {
            const { outputs, target } =
              state.transitions[event] ?? (await this.graph.addTransition(state, event));
            if (target === undefined || target === state || outputs.length > 0) continue;
            if (lower(costs, target, cost + 1)) (byCost[cost + 1] ??= []).push(target);
          }
        }
      }
    }
    const inbox: number[] = [];
    for (const event of events) if (!(await this.#obsolete.assume(event, costs))) inbox.push(event);
    return this.#intern(costs, costMin, inbox);
  }

  #intern(costs: Costs<LocalState>, costMin: number, inbox: readonly number[]): StateSet {
    const members = Float64Array.from(costs, ([{ number }, cost]) => number * costMax + cost);
    const key = `${hash('sha1', members.sort(), 'base64')} ${inbox.join()}`;
    let set = this.#byKey.get(key);
    if (set !== undefined) return set;
    const [number, moves] = [this.#byKey.size, movesOf(costs, inbox)];
    set = { number, costs, costMin, inbox, moves, needsEvent: [], derived: new Map() };
    this.#byKey.set(key, set);
    return set;
  }
}

export function forEachStep(set: Pick<StateSet, 'costs' | 'inbox'>, visit: StepVisitor): void {
  for (const [state, cost] of set.costs) {
    for (const events of [state.actions, set.inbox])
      for (const event of events)
        visit(state.transitions[event] as Transition, cost + 1, state, event);
  }
}

/** The outputs of each move that `operation` names. */
export const outputsOf = (set: StateSet, operation: Operation): (readonly number[])[] =>
  operation.kind === 'receive' ? [] : operation.moves.map((i) => (set.moves[i] as Move).outputs);

function movesOf(costs: Costs<LocalState>, inbox: readonly number[]): Move[] {
  const moves = new Map<readonly number[], Move>();
  forEachStep({ costs, inbox }, ({ claims, outputs, target }, cost) => {
    if (outputs.length === 0 && claims.length === 0) return;
    let move = moves.get(outputs);
    if (move === undefined)
      moves.set(outputs, (move = { outputs, cost, addsStates: false, claims: undefined }));
    move.cost = Math.min(move.cost, cost);
    move.addsStates ||= target !== undefined && (costs.get(target) ?? Infinity) > cost;
    for (const claim of claims) lower((move.claims ??= new Map()), claim, cost);
  });
  return [...moves.values()];
}

/** Lowers the cost of `key`. Returns false if it was that low already. */
function lower<Key>(costs: Costs<Key>, key: Key, cost: number): boolean {
  if ((costs.get(key) ?? Infinity) <= cost) return false;
  costs.set(key, cost);
  return true;
}
