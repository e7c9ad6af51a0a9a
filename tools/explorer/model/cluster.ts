/** Runs one sequence of steps on the replicas of a scenario, and checks the invariants. */
import type { ReplicaId } from '@rsl/core';
import { type Arrival, type Event, type Fact, isArrival, isClaim } from './events.ts';
import { DecidedLog } from './invariants.ts';
import { createGroup, type Group } from './protocol.ts';
import { ModelReplica } from './replica.ts';
import { replicaIdsOf, type Scenario, type Step } from './scenario.ts';

export class Cluster {
  readonly group: Group;
  readonly facts: Fact[] = [];
  /** The events so far, by replica. */
  readonly histories = new Map<ReplicaId, Event[]>();
  readonly #replicas = new Map<ReplicaId, ModelReplica>();
  #arrivals: Arrival[] = [];

  private constructor(scenario: Scenario) {
    this.group = createGroup(scenario);
  }

  /** Returns the cluster in the scenario's first state. */
  static async start(scenario: Scenario): Promise<Cluster> {
    const cluster = new Cluster(scenario);
    for (const id of replicaIdsOf(scenario)) {
      cluster.#replicas.set(id, await ModelReplica.start(cluster.group, id));
      cluster.histories.set(id, []);
    }
    for (const [id, prefix] of scenario.setup ?? []) {
      const event = cluster.#eventsAt(id).findLast(({ text }) => text.startsWith(prefix));
      if (event === undefined)
        throw new Error(`the setup of ${scenario.name} fails: replica ${id} cannot ${prefix}`);
      await cluster.#perform(id, event);
    }
    for (const replica of cluster.#replicas.values()) replica.endSetup();
    // A client may still start a read after a slot of the setup.
    cluster.#arrivals = cluster.#arrivals.filter(({ kind }) => kind === 'read');
    return cluster;
  }

  /** Everything that may arrive at a replica. */
  get arrivals(): readonly Arrival[] {
    return this.#arrivals;
  }

  /** Returns false if the step is not possible now. Rejects with a `Violation` if it causes one. */
  async tryStep([id, text]: Step): Promise<boolean> {
    const event = this.#eventsAt(id).find((candidate) => candidate.text === text);
    if (event !== undefined) await this.#perform(id, event);
    return event !== undefined;
  }

  #eventsAt(id: ReplicaId): Event[] {
    const replica = this.#replicas.get(id);
    if (replica === undefined) throw new Error(`there is no replica ${id}`);
    return [...replica.actions, ...this.#arrivals.filter((a) => a.to === id && replica.allows(a))];
  }

  async #perform(id: ReplicaId, event: Event): Promise<void> {
    const outputs = await (this.#replicas.get(id) as ModelReplica).perform(event);
    this.histories.get(id)?.push(event);
    this.#arrivals.push(...outputs.filter((output) => isArrival(output)));
    this.facts.push(...outputs.filter((output) => output.kind === 'fact'));
    const log = new DecidedLog(this.group.membership, this.facts);
    if (log.violation !== undefined) throw log.violation;
    for (const claim of outputs.filter(isClaim)) {
      const violation = log.check(claim);
      if (violation !== undefined) throw violation;
    }
  }
}
