/** Slow and obvious counterparts of the explorer's search and of its merging of states. */
import { Cluster } from '../model/cluster.ts';
import { type Event, isArrival, isClaim, type Output } from '../model/events.ts';
import { DecidedLog, Violation } from '../model/invariants.ts';
import { ModelReplica } from '../model/replica.ts';
import type { Scenario } from '../model/scenario.ts';
import { explore } from '../search/explore.ts';
import { keyOf, type LocalGraph, type LocalState, type Transition } from '../search/local-graph.ts';

export interface Comparison {
  /** The replica states that each search reached, and the length of its trace, if any. */
  readonly explorer: { readonly states: string[]; readonly steps: number | undefined };
  readonly plain: { readonly states: string[]; readonly steps: number | undefined };
  /** How many merged states were compared, and the events after which their outputs differed. */
  readonly merges: { readonly count: number; readonly differences: string[] };
}

interface PlainState {
  readonly locals: readonly LocalState[];
  /** Every message and fact so far, in ascending order. */
  readonly sent: readonly number[];
}

export async function compareSearches(scenario: Scenario): Promise<Comparison> {
  const { failure, graphs } = await explore(scenario, 1_024);
  const cluster = await Cluster.start(scenario);
  const namesOf = (matches: (state: LocalState) => boolean): string[] =>
    graphs.flatMap(({ id, states }) =>
      states.filter(matches).map(({ number }) => `${id}/${number}`),
    );
  const explorer = { states: namesOf((state) => state.isReached), steps: failure?.steps.length };
  const merges = await compareMerges(cluster, graphs);
  const reached = new Set<LocalState>();
  const steps = await searchPlainly(cluster, graphs, reached);
  return { explorer, plain: { states: namesOf((state) => reached.has(state)), steps }, merges };
}

/** Takes every step in every state. Returns the depth of the first violation. */
async function searchPlainly(
  cluster: Cluster,
  graphs: readonly LocalGraph[],
  reached: Set<LocalState>,
): Promise<number | undefined> {
  const { outputs } = graphs[0] as LocalGraph;
  const sent = [...cluster.facts, ...cluster.arrivals].map((o) => outputs.numberOf(keyOf(o), o));
  let level: PlainState[] = [{ locals: graphs.map(({ states }) => states[0] as LocalState), sent }];
  const visited = new Set<string>();
  for (let depth = 1; level.length > 0; depth += 1) {
    const nextLevel: PlainState[] = [];
    for (const state of level) {
      for (const [i, graph] of graphs.entries()) {
        const local = state.locals[i] as LocalState;
        reached.add(local);
        const arrivals = state.sent.map((n) => outputs.at(n) as Output).filter((o) => isArrival(o));
        const inbox = arrivals.filter(({ to }) => to === graph.id);
        for (const event of [
          ...local.actions,
          ...inbox.map((a) => graph.events.numberOf(a.text, a)),
        ]) {
          const step = local.transitions[event] ?? (await graph.addTransition(local, event));
          const all = [...new Set([...state.sent, ...step.outputs])].sort((a, b) => a - b);
          const itemsOf = (numbers: readonly number[]) => numbers.map((n) => outputs.at(n));
          const mayViolate = all.length > state.sent.length || step.claims.length > 0;
          if (mayViolate && isViolation(cluster, itemsOf([...all, ...step.claims]))) return depth;
          if (step.target === undefined) continue;
          const locals = state.locals.with(i, step.target);
          const key = `${locals.map(({ number }) => number).join()} ${all.join()}`;
          if (!visited.has(key)) nextLevel.push({ locals, sent: all });
          visited.add(key);
        }
      }
    }
    level = nextLevel;
  }
  return undefined;
}

function isViolation({ group }: Cluster, items: readonly (Output | Violation)[]): boolean {
  const outputs = items.filter((item): item is Output => !(item instanceof Violation));
  const log = new DecidedLog(
    group.membership,
    outputs.filter((item) => item.kind === 'fact'),
  );
  if (log.violation !== undefined || outputs.length < items.length) return true;
  return outputs.filter(isClaim).some((claim) => log.check(claim) !== undefined);
}

/** Where two paths lead to one state, runs the state's events after the path that was dropped. */
async function compareMerges(cluster: Cluster, graphs: readonly LocalGraph[]) {
  const differences: string[] = [];
  let count = 0;
  for (const graph of graphs) {
    const run = async (path: readonly Event[]): Promise<string> => {
      const replica = await ModelReplica.start(cluster.group, graph.id);
      for (const event of cluster.histories.get(graph.id) ?? []) await replica.perform(event);
      replica.endSetup();
      let outputs: Output[] = [];
      for (const event of path) outputs = await replica.perform(event);
      return [...new Set(outputs.map(keyOf))].sort().join();
    };
    const compared = new Set<LocalState>();
    for (const state of graph.states) {
      for (const [event, { target }] of stepsOf(state)) {
        if (target?.origin?.state === state || target === state) continue;
        if (target === undefined || compared.has(target)) continue;
        compared.add(target);
        count += 1;
        const dropped = [...graph.pathTo(state), graph.events.at(event)];
        for (const [next, step] of stepsOf(target)) {
          if (step.target === undefined) continue;
          const expected = [...step.outputs, ...step.claims].map(
            (n) => graph.outputs.at(n) as Output,
          );
          const path = [...dropped, graph.events.at(next)];
          if ((await run(path)) !== expected.map(keyOf).sort().join())
            differences.push(path.map(({ text }) => text).join(' | '));
        }
      }
    }
  }
  return { count, differences };
}

const stepsOf = ({ transitions }: LocalState): [number, Transition][] =>
  [...transitions.entries()].filter((entry): entry is [number, Transition] => !!entry[1]);
