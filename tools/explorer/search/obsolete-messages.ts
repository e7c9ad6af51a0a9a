/**
 * Finds the messages that a replica will never react to again, such as a late 1b for its own
 * ballot. States that differ only in such messages are merged.
 *
 * This class knows nothing about the protocol. It assumes that a message which has no effect now
 * will have none later, and `verify` tests that on every later state that the search has reached.
 * If an assumption was wrong, the search must run again without it.
 */
import { type LocalGraph, type LocalState, postponed, type Transition } from './local-graph.ts';

export class ObsoleteMessages {
  readonly #graph: LocalGraph;
  /** By event: the states in which it was assumed to be obsolete. */
  readonly #assumed = new Map<number, Set<LocalState>>();
  /** By event: the states that are known to lead to one in which it has an effect. */
  readonly #refuted = new Map<number, Set<LocalState>>();

  constructor(graph: LocalGraph) {
    this.#graph = graph;
  }

  /** True if `event` is assumed to be obsolete in all of `states`. */
  async assume(event: number, states: ReadonlyMap<LocalState, unknown>): Promise<boolean> {
    const refuted = this.#refuted.get(event);
    for (const state of states.keys()) {
      if (refuted?.has(state)) return false;
      const step = state.transitions[event] ?? (await this.#graph.addTransition(state, event));
      if (step === postponed || hasEffect(state, step)) return false;
    }
    const assumed = this.#assumed.get(event) ?? new Set();
    for (const state of states.keys()) assumed.add(state);
    this.#assumed.set(event, assumed);
    return true;
  }

  /** Returns true if all assumptions since the last call were right. */
  async verify(): Promise<boolean> {
    const { successors, predecessors } = this.#collectEdges();
    let wereAllRight = true;
    for (const [event, assumed] of this.#assumed) {
      const refuted = this.#refuted.get(event) ?? new Set();
      this.#refuted.set(event, refuted);
      // Iterating over a set also visits the entries that are added meanwhile.
      for (const state of assumed) {
        const step = state.transitions[event] ?? (await this.#graph.addTransition(state, event));
        if (hasEffect(state, step)) {
          refuted.add(state);
          wereAllRight = false;
        } else for (const next of successors[state.number] ?? []) assumed.add(next);
      }
      for (const state of refuted)
        for (const previous of predecessors[state.number] ?? []) refuted.add(previous);
    }
    this.#assumed.clear();
    return wereAllRight;
  }

  #collectEdges(): Record<'successors' | 'predecessors', LocalState[][]> {
    const successors: LocalState[][] = [];
    const predecessors: LocalState[][] = [];
    for (const state of this.#graph.states) {
      for (const step of state.transitions) {
        const target = step?.target;
        if (target === undefined || target === state || !target.isReached) continue;
        (successors[state.number] ??= []).push(target);
        (predecessors[target.number] ??= []).push(state);
      }
    }
    return { successors, predecessors };
  }
}

/** An event that the bounds forbid has no effect either. */
const hasEffect = (state: LocalState, { claims, outputs, target = state }: Transition): boolean =>
  target !== state || outputs.length > 0 || claims.length > 0;
