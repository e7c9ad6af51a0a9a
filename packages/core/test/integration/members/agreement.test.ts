/** Tests that no answer leaves a replica that a quorum of another runtime could outvote. */
import type { Batch, BatchResults, Replica } from '@rsl/core';
import { bytesOf, Cluster, textOf, until, wait } from '@rsl/fixtures/core/cluster.ts';
import { DigestMachine } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { engineMessageKinds } from '../../../src/codec/engine-codec.ts';

/** Answers `version` with the version of its library, and any other command with a counter. */
class LibraryMachine extends DigestMachine {
  readonly runtimeParts: string[];
  count = 0;

  constructor(version: number) {
    super();
    this.runtimeParts = [`library ${version}`];
  }

  override execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      const command = textOf(batch.bytes.subarray(batch.start(i), batch.end(i)));
      results.push(bytesOf(command === 'version' ? `${this.runtimeParts[0]}` : `${++this.count}`));
    }
  }
}

let cluster: Cluster;
let versions: number[];
afterEach(() => cluster.close());

/** Replica 1 leads. */
async function startGroup(...initial: number[]): Promise<void> {
  versions = [0, ...initial];
  cluster = await new Cluster({
    replicas: initial.length,
    machine: (id) => new LibraryMachine(versions[id] as number),
    election: (id) => ({ priority: id === 1 ? 1 : 0 }),
  }).createGroup();
  await until('replica 1 leads', () => cluster.replica(1).status().state === 'leader');
  await call(1, 'count');
  await wait(1_000);
}

const outcomeOf = (replica: Replica, command: string) =>
  replica.propose(bytesOf(command)).then(textOf, (error: { code: string }) => error.code);
const call = (id: number, command: string) => outcomeOf(cluster.replica(id), command);
const alarmsOf = (id: number) => cluster.replica(id).status().alarms;
const isKind = (kind: 'confirm-reply' | 'confirm-request', frame: Uint8Array): boolean =>
  frame[2] === engineMessageKinds[kind][0] && frame[3] === engineMessageKinds[kind][1];
const dropConfirmations = (): void => {
  cluster.shouldDeliver = (_from, _to, _lane, frame) => !isKind('confirm-reply', frame);
};

async function restart(id: number, version: number): Promise<void> {
  await cluster.stop(id);
  versions[id] = version;
  await cluster.start(id);
}

test('with equal runtimes, nothing is asked and nothing waits, even after a restart', async () => {
  await startGroup(1, 1, 1);
  let requests = 0;
  cluster.shouldDeliver = (_from, _to, _lane, frame) => {
    requests += Number(isKind('confirm-request', frame));
    return true;
  };
  await restart(3, 1);
  for (const id of cluster.ids) {
    expect(await call(id, 'version')).toBe('library 1');
    expect(cluster.replica(id).confirm()).toBeUndefined();
  }
  expect(requests).toBe(0);
});

test('with different runtimes, every member answers what a quorum has recorded', async () => {
  await startGroup(2, 1, 1);
  expect([await call(1, 'count'), await call(2, 'count')]).toEqual(['2', '3']);
  const message = expect.stringContaining('member 1 has library 2, but this replica has library 1');
  expect(alarmsOf(2)).toEqual([{ kind: 'runtimes-differ', member: 1, message }]);
  expect(await call(2, 'version')).toBe('library 1');
});

test.each([1, 3])('member %i does not acknowledge a result that is then outvoted', async (id) => {
  await startGroup(id === 1 ? 2 : 1, 1, id === 3 ? 2 : 1);
  expect(await call(id, 'version')).toBe('RSL_OUTCOME_UNKNOWN');
  await until('it stops', () => cluster.replica(id).status().state === 'stopped');
});

test('a result and a read wait for a quorum to record, and time out without that', async () => {
  await startGroup(2, 1, 1);
  dropConfirmations();
  const result = cluster.replica(1).propose(bytesOf('count'), { timeoutMs: 500 });
  await expect(result).rejects.toThrow(/may still execute.*No quorum has recorded/);
  const read = cluster.replica(1).confirm({ timeoutMs: 500 });
  await expect(read).rejects.toMatchObject({ code: 'RSL_NOT_LEADER' });
  const later = cluster.replica(1).confirm();
  cluster.shouldDeliver = () => true;
  await later;
  expect(cluster.replica(1).confirm()).toBeUndefined();
});

test('a held command is not sent again after a change of leader', async () => {
  await startGroup(1, 1, 2);
  dropConfirmations();
  const result = call(3, 'count');
  await wait(200);
  await cluster.replica(1).setCanLead(false);
  await until('another leader', () => [2, 3].includes(cluster.replica(3).status().leader ?? 0));
  await wait(500);
  cluster.shouldDeliver = () => true;
  expect([await result, await call(2, 'count')]).toEqual(['2', '3']);
});

test('a member of another runtime that is down slows nobody', async () => {
  await startGroup(1, 1, 2);
  await cluster.stop(3);
  await call(1, 'count');
  await wait(1_000);
  dropConfirmations();
  expect([await call(1, 'count'), await call(2, 'count')]).toEqual(['3', '4']);
  expect(alarmsOf(1)).toEqual([]);
});

test('a group of different runtimes that is idle asks for nothing', async () => {
  await startGroup(2, 1, 1);
  let requests = 0;
  cluster.shouldDeliver = (_from, _to, _lane, frame) => {
    requests += Number(isKind('confirm-request', frame));
    return true;
  };
  await wait(2_000);
  expect(requests).toBe(0);
});

test('a quorum that restarts on another runtime does not outvote an earlier answer', async () => {
  await startGroup(1, 1, 1);
  // The followers vote, but stop before they learn of the decision.
  expect(await call(1, 'version')).toBe('library 1');
  cluster.shouldDeliver = () => false;
  await Promise.all([restart(2, 2), restart(3, 2)]);
  cluster.shouldDeliver = () => true;
  await wait(20_000);
  expect(cluster.replica(1).status().state).not.toBe('stopped');
  await expect(cluster.replica(2).barrier('local')).rejects.toThrow('again with library 1');
  expect((await cluster.replica(1).canStop(1)).canStop).toBe(false);

  await Promise.all([restart(2, 1), restart(3, 1)]);
  await wait(5_000);
  for (const id of cluster.ids) expect(await call(id, 'version')).toBe('library 1');
});

test('a whole group moves to another runtime, one member at a time, and back', async () => {
  await startGroup(1, 1, 1);
  let count = 1;
  for (const version of [2, 1])
    for (const id of cluster.ids) {
      while (!(await cluster.replica(id).canStop()).canStop) await wait(100);
      await restart(id, version);
      for (const caller of cluster.ids) expect(await call(caller, 'count')).toBe(`${++count}`);
    }
  await wait(1_000);
  dropConfirmations();
  expect(await call(2, 'count')).toBe(`${count + 1}`);
});

test('a single member changes its runtime', async () => {
  await startGroup(1);
  await restart(1, 2);
  expect(await call(1, 'version')).toBe('library 2');
});
