/** Tests the leadership events, their AbortSignal and their fencing token. */
import type { Leadership, Replica } from '@rsl/core';
import { bytesOf, Cluster, until } from '@rsl/fixtures/core/cluster.ts';
import { afterEach, expect, test } from 'vitest';

let cluster: Cluster;

afterEach(async () => {
  await cluster.close();
});

interface Recording {
  readonly events: string[];
  readonly leaderships: Leadership[];
}

/** Records leadership events, each with the state of the latest leadership's signal. */
function recordEvents(replica: Replica): Recording {
  const events: string[] = [];
  const leaderships: Leadership[] = [];
  const signalState = (): string => (leaderships.at(-1)?.signal.aborted ? 'aborted' : 'active');
  replica.on('leading', (leadership) => {
    leaderships.push(leadership);
    events.push(`leading ${signalState()}`);
  });
  replica.on('recovered', (leadership) => {
    expect(leadership).toBe(leaderships.at(-1));
    events.push(`recovered ${signalState()}`);
  });
  replica.on('following', () => {
    if (leaderships.length > 0) events.push(`following ${signalState()}`);
  });
  replica.on('stopped', () => events.push(`stopped ${signalState()}`));
  return { events, leaderships };
}

async function startRecordedCluster(): Promise<Map<number, Recording>> {
  cluster = new Cluster();
  const recordings = new Map<number, Recording>();
  for (const id of cluster.ids) recordings.set(id, recordEvents(await cluster.start(id)));
  await cluster.replica(1).createGroup(cluster.members);
  return recordings;
}

test('a leader change aborts the leadership signal and raises the fencing token', async () => {
  const recordings = await startRecordedCluster();
  const leader = await cluster.leader();
  const oldRecording = recordings.get(leader.id) as Recording;
  await until('the recovered event', () => oldRecording.events.includes('recovered active'));

  // Isolate the leader, so that it steps down and the others elect a new one.
  cluster.shouldDeliver = (from, to) => from !== leader.id && to !== leader.id;
  await until('a step-down', () =>
    oldRecording.events.some((event) => event.startsWith('following')),
  );
  const replicas = cluster.ids.map((id) => cluster.replica(id));
  await until('a new leader', () =>
    replicas.some((replica) => replica.id !== leader.id && replica.status().state === 'leader'),
  );
  cluster.shouldDeliver = () => true;
  const nextLeader = await cluster.leader();
  const newRecording = recordings.get(nextLeader.id) as Recording;
  await until('the leading event', () => newRecording.leaderships.length > 0);
  expect(oldRecording.events.slice(0, 3)).toEqual([
    'leading active',
    'recovered active',
    'following aborted',
  ]);
  const [oldToken, newToken] = [
    oldRecording.leaderships[0]?.fencingToken ?? '',
    newRecording.leaderships.at(-1)?.fencingToken ?? '',
  ];
  expect(oldToken).toHaveLength(34);
  expect(oldToken < newToken).toBe(true);
});

test('an immediate close aborts the signal at once, and "stopped" is the last event', async () => {
  const recordings = await startRecordedCluster();
  const leader = await cluster.leader();
  const { events, leaderships } = recordings.get(leader.id) as Recording;
  await until('the recovered event', () => events.includes('recovered active'));
  const signal = leaderships.at(-1)?.signal;
  const statesAtAbort: string[] = [];
  signal?.addEventListener('abort', () => statesAtAbort.push(leader.status().state));
  const closed = leader.close({ transfer: false });
  expect(signal?.aborted).toBe(true);
  expect(statesAtAbort).toEqual(['stopped']);
  await closed;
  cluster.replicas.delete(leader.id);
  await until('the stopped event', () => events.at(-1) === 'stopped aborted');
  await (await cluster.leader()).propose(bytesOf('after the close'));
  expect(events.filter((event) => event.startsWith('stopped'))).toHaveLength(1);
});
