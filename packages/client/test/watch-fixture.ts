/** A group whose queries are watched, on its replicas and through clients. */
import { ApplicationError, type Replica, silentLogger } from '@rsl/core';
import { clock, Cluster, type ClusterOptions, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { defineMachine, machineCodec, type MachineInstance, type Watches } from '@rsl/machine';
import { MemoryClientNetwork } from '@rsl/testing';
import { onTestFinished } from 'vitest';
import type { ClientOptions } from '../src/client/client-options.ts';
import { machineCalls } from '../src/client/machine-client.ts';
import { budgetOf } from '../src/gateway/budgets/memory-budget.ts';
import { localWatches } from '../src/local-watches.ts';

/** Each evaluation of a query, as `<query> <argument>`. */
export const evaluations: string[] = [];

function read(state: Map<string, number>, query: string, key: string): number {
  evaluations.push(`${query} ${key}`);
  return state.get(key) ?? 0;
}

export const counters = defineMachine({
  state: () => new Map<string, number>(),
  commands: {
    set: (state, [key, value]: [string, number]) => void state.set(key, value),
    setAndFail(state, [key, value]: [string, number]): void {
      state.set(key, value);
      throw new ApplicationError('failed', 'a command that fails');
    },
  },
  queries: {
    get: (state, key: string) => read(state, 'get', key),
    /** Returns the counter whose key is the value of the counter `key`. */
    indirect: (state, key: string) => read(state, 'indirect', String(state.get(key))),
    sum: (state, keys: string[]) => keys.reduce((sum, key) => sum + (state.get(key) ?? 0), 0),
    /** Adds the counters with `count` numbers as their keys, and takes `ms` of simulated time. */
    range(state, [from, count, ms = 0]: [number, number, number?]) {
      let sum = read(state, 'range', String(from));
      for (let i = 1; i < count; i += 1) sum += state.get(String(from + i)) ?? 0;
      clock.block(ms);
      return sum;
    },
    /** Reads the clock if the counter is positive. */
    timed: (state, key: string) => read(state, 'timed', key) > 0 && Date.now() > 0,
    /** Takes `ms` of simulated time. */
    slow: (_, [ms]: [number, unknown]) => clock.block(ms),
    padding: (state, key: string) => 'x'.repeat(state.get(key) ?? 0),
    positive(state, key: string) {
      if ((state.get(key) ?? 0) < 0) throw new ApplicationError('negative', 'below zero');
      if (state.get(key) === 13) throw new TypeError('unlucky');
      return state.get(key) ?? 0;
    },
  },
});

type Instance = ReturnType<typeof counters.create>;

/** Sets the size of the memory budget, which all replicas share, until the test ends. */
export function limitMemory(bytesMax: number) {
  const budget = budgetOf(clock);
  const original = budget.bytesMax;
  budget.bytesMax = bytesMax;
  onTestFinished(() => void (budget.bytesMax = original));
  return budget;
}

export class WatchedGroup {
  readonly network = new MemoryClientNetwork();
  readonly cluster: Cluster;
  readonly #clients: { close(): Promise<void> }[] = [];

  constructor(options: ClusterOptions = {}) {
    evaluations.length = 0;
    const machine = (): MachineInstance => counters.create();
    this.cluster = new Cluster({ machine, clientNetwork: this.network, ...options });
    onTestFinished(async () => {
      await Promise.all(this.#clients.map((client) => client.close()));
      await this.cluster.close();
    });
  }

  async start(): Promise<this> {
    await this.cluster.createGroup();
    return this;
  }

  commandsOn({ id }: Replica) {
    return (this.cluster.machines.get(id) as Instance).commands(this.cluster.replica(id) as never);
  }

  watchOn(replica: Replica): Watches<typeof counters> {
    const instance = this.cluster.machines.get(replica.id) as Instance;
    return localWatches(replica, instance, { clock, logger: silentLogger }) as Watches<
      typeof counters
    >;
  }

  connect(options: Partial<ClientOptions> = {}) {
    const client = this.cluster.client({ codec: machineCodec(), ...options } as never);
    this.#clients.push(client);
    return { client, ...machineCalls<typeof counters>(client as never) };
  }

  /** A client that starts on a follower would move to the leader, which restarts its watches. */
  async connectToLeader() {
    const connection = this.connect();
    await connection.queries.sum([]);
    await wait(100);
    return connection;
  }

  isolate({ id }: Replica): void {
    this.cluster.shouldDeliver = (from, to) => from !== id && to !== id;
  }
}

/** Consumes a watch in the background. `end` is `done`, or the code of the error. */
export class Consumer<T> {
  readonly values: T[] = [];
  end: string | undefined;

  constructor(watch: AsyncIterable<T>) {
    const consume = async (): Promise<void> => {
      for await (const value of watch) this.values.push(value);
    };
    consume().then(
      () => (this.end = 'done'),
      (error: { code: string }) => (this.end = error.code),
    );
  }

  reach(value: T): Promise<void> {
    return until(`the value ${String(value)}`, () => this.values.at(-1) === value);
  }

  async ended(): Promise<string | undefined> {
    await until('the end of the watch', () => this.end !== undefined);
    return this.end;
  }
}
