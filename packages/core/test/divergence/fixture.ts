/** Groups of counters with injectable faults, for the tests of divergence and bad commands. */
import { type Replica, type RslError, typed, type TypedStateMachine } from '@rsl/core';
import { onTestFinished } from 'vitest';
import { clock, Cluster, clusterMode, type ClusterOptions } from '../cluster.ts';

type Machine = Partial<TypedStateMachine<unknown, unknown, unknown>>;

export interface GroupOptions extends Omit<ClusterOptions, 'machine'> {
  /** Runs each engine in an in-process worker, as `isolation: 'thread'` does in a real one. */
  readonly useWorker?: boolean;
}

/** Starts a group of typed state machines. `machineOf` is called at every start of a replica. */
export function startGroup(
  machineOf: (id: number) => Machine,
  { useWorker = false, ...options }: GroupOptions = {},
): Promise<Cluster> {
  clusterMode.useWorker = useWorker;
  const defaults = { execute: () => 0, snapshot: () => 0, restore() {} };
  const machine = (id: number) => typed({ ...defaults, ...machineOf(id) });
  const cluster = new Cluster({ ...options, machine });
  onTestFinished(() => cluster.close());
  return cluster.bootstrap();
}

/** Counts commands. The command `fault` adds the replica's ID instead, if `isFaulty` says so. */
export const counters =
  (isFaulty: (id: number) => boolean) =>
  (id: number): Machine => {
    let total = 0;
    return {
      execute: (command) => (total += command === 'fault' && isFaulty(id) ? 1 + id : 1),
      snapshot: () => total,
      restore: (saved) => void (total = saved as number),
    };
  };

export const at = (cluster: Cluster, id: number): Replica<unknown, unknown> =>
  cluster.replica(id) as Replica<unknown, unknown>;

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
