/** Groups of counters with injectable faults, for the tests of divergence and bad commands. */
import type { Replica, RslError } from '@rsl/core';
import { clock, Cluster, clusterMode, type ClusterOptions } from '@rsl/fixtures/core/cluster.ts';
import { defineMachine, type Invocation, type Machine } from '@rsl/machine';
import { onTestFinished } from 'vitest';

export interface GroupOptions extends Omit<ClusterOptions, 'machine'> {
  /** Runs each engine in an in-process worker, as `isolation: 'thread'` does in a real one. */
  readonly useWorker?: boolean;
}

/** Starts a group. `machineOf` is called at every start of a replica. */
export function startGroup(
  machineOf: (id: number) => Machine,
  { useWorker = false, ...options }: GroupOptions = {},
): Promise<Cluster> {
  clusterMode.useWorker = useWorker;
  const cluster = new Cluster({ ...options, machine: (id) => machineOf(id).create() });
  onTestFinished(() => cluster.close());
  return cluster.createGroup();
}

export const fine: Invocation = { name: 'fine' };
export const fault: Invocation = { name: 'fault' };

/** Counts the commands `fine` and `fault`. If `isFaulty`, `fault` also adds the replica's ID. */
export const counters =
  (isFaulty: (id: number) => boolean) =>
  (id: number): Machine =>
    defineMachine({
      state: () => ({ total: 0 }),
      commands: {
        fine: (state) => (state.total += 1),
        fault: (state) => (state.total += isFaulty(id) ? 1 + id : 1),
      },
    });

/** A machine without state. Its only command, `run`, calls `handler`. */
export const stateless = (handler: (args: unknown) => unknown): Machine =>
  defineMachine({ state: () => ({}), commands: { run: (_, args: unknown) => handler(args) } });

export const run = (args?: unknown): Invocation => ({ name: 'run', args });

export const at = (cluster: Cluster, id: number): Replica<Invocation, unknown> =>
  cluster.replica(id) as unknown as Replica<Invocation, unknown>;

export const pass = (ms: number): Promise<void> =>
  new Promise((resolve) => clock.schedule(ms, resolve));

/** Resolves with `ok`, or with the code of the error. */
export const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'ok',
    (error: RslError) => error.code,
  );

/** `stopped`, `refusing` or `serving`, for each replica that has been started. */
export const conditionsOf = (cluster: Cluster): string[] =>
  cluster.ids.flatMap((id) => {
    const status = cluster.replicas.get(id)?.status();
    if (status === undefined) return [];
    if (status.state === 'stopped') return `stopped: ${status.reason?.code}`;
    const isRefusing = status.alarms.some((a) => a.kind === 'diverged' && a.member === id);
    return isRefusing ? 'refusing' : 'serving';
  });

export const diverged = 'stopped: RSL_DIVERGED';

/** Waits until the replicas are in the given conditions. */
export const reach = (cluster: Cluster, ...conditions: string[]): Promise<void> =>
  clock.until(conditions.join(), () => conditionsOf(cluster).join() === conditions.join());

export async function restart(cluster: Cluster, id: number): Promise<Replica> {
  await cluster.stop(id);
  return cluster.start(id);
}
