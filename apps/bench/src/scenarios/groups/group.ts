/** Starts and closes groups whose replicas all run in this process. */
import type { Replica, PrimaryTimings } from '@rsl/core';
import { DigestMachine } from '@rsl/testing';
import type { GroupBackend } from './backend.ts';

export interface InProcessGroup {
  readonly replicas: readonly Replica[];
  leader(): Replica | undefined;
}

/** Creates a group and executes one command on it. */
async function startGroup(
  backend: GroupBackend,
  groupName: string,
  timings: Partial<PrimaryTimings>,
): Promise<InProcessGroup> {
  const members = backend.members();
  const replicas = await Promise.all(
    members.map(({ id }) => {
      const stateMachine = new DigestMachine();
      return backend.start({ group: groupName, self: id, stateMachine, timings }, members);
    }),
  );
  await replicas[0]?.createGroup(members);
  await replicas[0]?.propose(new Uint8Array(16), { timeoutMs: 60_000 });
  return {
    replicas,
    leader: () => replicas.find((replica) => replica.status().state === 'leader'),
  };
}

let groupCount = 0;

/** Starts groups in batches, and awaits `afterBatch` before starting the next batch. */
export async function startGroups(
  backend: GroupBackend,
  count: number,
  timings: Partial<PrimaryTimings>,
  afterBatch: (batch: readonly InProcessGroup[]) => Promise<void> = async () => {},
): Promise<InProcessGroup[]> {
  const groups: InProcessGroup[] = [];
  const batchSize = 50;
  for (let startedCount = 0; startedCount < count; startedCount += batchSize) {
    const length = Math.min(batchSize, count - startedCount);
    const names = Array.from({ length }, () => `group ${(groupCount += 1)}`);
    const batch = await Promise.all(names.map((name) => startGroup(backend, name, timings)));
    await afterBatch(batch);
    groups.push(...batch);
  }
  return groups;
}

export async function closeGroups(groups: readonly InProcessGroup[]): Promise<void> {
  await Promise.all(groups.flatMap(({ replicas }) => replicas.map((replica) => replica.close())));
}
