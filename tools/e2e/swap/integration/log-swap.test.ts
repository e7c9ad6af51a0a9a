/** Tests what a group says while a member runs with a log that the configuration does not list. */
import { type ConfigChange, configChange } from '@rsl/config-change';
import { bytesOf, Cluster, until } from '@rsl/fixtures/core/cluster.ts';
import { snapshots } from '@rsl/snapshot';
import { MemoryDisk, memorySnapshots } from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';

const ids = [1, 2, 3];
const othersOf = (id: number): number[] => ids.filter((other) => other !== id);

interface Storage {
  readonly disk?: MemoryDisk | undefined;
  readonly snapshotStore?: ReturnType<typeof memorySnapshots> | undefined;
}

class SwappingGroup extends Cluster {
  readonly snapshotStores = new Map(ids.map((id) => [id, memorySnapshots()]));
  readonly changes = new Map<number, ConfigChange>();
  hasConfigChange = true;

  constructor() {
    super({
      snapshots: (id) => {
        const store = this.snapshotStores.get(id) ?? expect.unreachable();
        return snapshots({ store, everySlots: 10, retainSlots: 0 });
      },
      configChange: (id) =>
        this.hasConfigChange ? this.changes.set(id, configChange()).get(id) : undefined,
    });
    onTestFinished(() => this.close());
  }

  storageOf(id: number): Storage {
    return { disk: this.disks.get(id), snapshotStore: this.snapshotStores.get(id) };
  }

  /** What `storage` omits is empty. */
  async restart(id: number, storage: Storage = {}): Promise<void> {
    if (this.replicas.has(id)) await this.stop(id);
    this.disks.set(id, storage.disk ?? new MemoryDisk());
    this.snapshotStores.set(id, storage.snapshotStore ?? memorySnapshots());
    await this.start(id);
  }

  async swap(id: number, storage?: Storage): Promise<void> {
    while (!(await this.replica(id).canStop()).canStop);
    await this.restart(id, storage);
  }

  async renew(id: number): Promise<void> {
    await until('the alarm', () => this.alarmOf(id) !== undefined);
    await this.changes.get((id % ids.length) + 1)?.change({ renew: [id] });
  }

  alarmOf(id: number): string | undefined {
    const { alarms } = this.replica(id).status();
    return alarms.find(({ kind }) => kind === 'needs-renewal')?.message;
  }

  /** Has enough slots decided that every running member saves a snapshot. */
  async write(id: number): Promise<void> {
    for (let i = 0; i < 30; i++) await this.replica(id).propose(bytesOf(`${i}`));
  }

  waitForConvergence(running: readonly number[]): Promise<void> {
    return until('equal states', () => new Set(running.map((id) => this.digest(id))).size === 1);
  }

  async expectNoneCanStopBut(swapped: number): Promise<void> {
    const verdicts = ids.flatMap((asked) =>
      othersOf(swapped).map((id) => this.replica(asked).canStop(id)),
    );
    expect((await Promise.all(verdicts)).filter(({ canStop }) => canStop)).toEqual([]);
  }
}

async function createGroup(): Promise<SwappingGroup> {
  const group = await new SwappingGroup().createGroup();
  await group.write(1);
  await until('a truncated log', () => ids.every((id) => group.replica(id).status().firstSlot > 1));
  return group;
}

test.each([
  { log: 'an empty log', moved: [], snapshots: 'no' },
  { log: 'a log that it has left', moved: [1], snapshots: 'no' },
  { log: 'a log that it has left', moved: [1], snapshots: 'its old' },
  { log: 'a log that it has left', moved: [1], snapshots: 'its latest' },
  { log: 'a log that all have left', moved: ids, snapshots: 'no' },
  { log: 'a log that all have left', moved: ids, snapshots: 'its old' },
  { log: 'a log that all have left', moved: ids, snapshots: 'its latest' },
])('$log with $snapshots snapshots holds up the next stop until it is renewed', async (row) => {
  const { moved, snapshots: kept } = row;
  const group = await createGroup();
  const old = group.storageOf(1);
  for (const id of moved) {
    await group.swap(id);
    await group.renew(id);
  }
  await group.write(3);
  const { snapshotStore } = kept === 'its old' ? old : group.storageOf(1);
  await group.swap(1, {
    disk: moved.length > 0 ? old.disk : undefined,
    snapshotStore: kept === 'no' ? undefined : snapshotStore,
  });
  const firstVerdicts = group.expectNoneCanStopBut(1);
  // No status may show a voter at work, whether it is about this process or the previous one.
  let failuresTolerated = 0;
  await until('the alarm', () => {
    for (const id of ids) failuresTolerated += group.replica(id).status().health.failuresTolerated;
    return group.alarmOf(1) !== undefined;
  });
  expect(failuresTolerated).toBe(0);
  await firstVerdicts;
  await group.write(3);
  await group.expectNoneCanStopBut(1);
  await until('a non-voter', () => group.replica(1).status().state === 'non-voter');
  for (const id of ids) {
    const { members } = group.replica(id).status();
    expect(members.map(({ needsRenewal }) => needsRenewal)).toEqual([true, false, false]);
    expect((await group.replica(id).checkHealth()).members[0]).toMatchObject({
      isVoting: false,
      problem: 'runs with another log, and does not vote until it is renewed',
      alarms: ['needs-renewal'],
    });
  }

  expect(group.alarmOf(1)).toContain('change({ renew: [1] })');
  await group.renew(1);
  while (!(await group.replica(3).canStop(2)).canStop);
  expect(group.alarmOf(1)).toBeUndefined();
  await group.stop(2);
  await group.write(3);
  await group.waitForConvergence([1, 3]);
});

test('an empty log beside kept snapshots is refused, with advice that works', async () => {
  const group = await createGroup();
  const { snapshotStore } = group.storageOf(1);
  await expect(group.swap(1, { snapshotStore })).rejects.toMatchObject({
    code: 'RSL_WRONG_STORE',
    message: expect.stringContaining('an empty snapshot store'),
  });
  await group.restart(1, { disk: group.disks.get(1) });
  await group.renew(1);
  await group.write(3);
  await group.waitForConvergence(ids);
});

test('two members with empty logs regain the quorum as the alarm advises', async () => {
  const group = await createGroup();
  const old = group.storageOf(2);
  await group.swap(1);
  await group.write(3);
  await group.restart(2);
  await until('the alarm', () => group.alarmOf(2) !== undefined);
  expect(group.alarmOf(2)).toContain('restart this member with the original data');

  await group.restart(2, old);
  await group.renew(1);
  await group.write(3);
  await group.waitForConvergence(ids);
});

test('a group without configChange renews a member as the alarm advises', async () => {
  const group = new SwappingGroup();
  group.hasConfigChange = false;
  await group.createGroup();
  await group.write(1);
  const old = group.storageOf(1);
  await group.swap(1);
  await until('the alarm', () => group.alarmOf(1) !== undefined);
  expect(group.alarmOf(1)).toContain('the option `configChange`');

  group.hasConfigChange = true;
  await group.swap(1, old);
  for (const id of othersOf(1)) await group.swap(id, group.storageOf(id));
  await group.swap(1);
  await group.renew(1);
  expect(group.alarmOf(1)).toBeUndefined();
});
