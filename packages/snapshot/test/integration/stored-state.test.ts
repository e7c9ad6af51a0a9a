/** Tests that a state machine's state on disk is used only with the log that it came from. */
import { MemoryDisk, MemorySnapshotDisk, SeededRandom } from '@rsl/testing';
import { afterEach, describe, expect, test } from 'vitest';
import { clock, Group } from '../group.ts';
import { StateFile, type StoredMachineKind, storedMachineKinds } from '../stored-machines.ts';

const wrongState = { code: 'RSL_WRONG_STATE' };
const textsOf = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${prefix}${i}`);

let groups: Group[] = [];
afterEach(async () => {
  for (const group of groups) await group.close();
  groups = [];
});

class StoredGroup extends Group {
  readonly #kind: StoredMachineKind;
  readonly files: Map<number, StateFile>;
  /** The commands that the group has acknowledged. */
  acknowledged: string[] = [];

  constructor(kind: StoredMachineKind, { hasOption = true, size = 3 } = {}) {
    const files = new Map([1, 2, 3].map((id) => [id, new StateFile()]));
    super({ machine: (id) => kind.create(files.get(id) as StateFile) });
    this.#kind = kind;
    this.files = files;
    this.ids.length = size;
    if (!hasOption) for (const id of this.ids) this.overrides.set(id, { snapshots: undefined });
    groups.push(this);
  }

  file(id: number): StateFile {
    return this.files.get(id) as StateFile;
  }

  async append(prefix: string, count: number): Promise<void> {
    for (const text of textsOf(prefix, count)) {
      await (await this.leader()).propose(this.#kind.command(text));
      this.acknowledged.push(text);
    }
    for (const id of this.replicas.keys()) await this.expectCurrent(id);
  }

  /** Checks what a local and a linearizable read would return. */
  async expectCurrent(id: number): Promise<void> {
    await this.replica(id).barrier('local');
    const { commands } = this.file(id);
    expect(commands).toEqual(this.acknowledged.slice(0, commands.length));
    await this.replica(id).barrier('linearizable');
    expect(this.file(id).commands).toEqual(this.acknowledged);
  }

  /** Restarts a replica with `file` as its machine's storage. */
  async restart(id: number, file = this.file(id)): Promise<void> {
    if (this.replicas.has(id)) await this.stop(id);
    this.files.set(id, file);
    await this.start(id);
  }

  hasRecordedDecisions(id: number): boolean {
    const { slot } = this.file(id).position;
    const { records } = this.disks.get(id) as MemoryDisk;
    return records.some((record) => record.kind === 'decided-through' && record.slot >= slot);
  }

  /** Expects the replica to leave `file` alone, and to start once the file is moved away. */
  async expectRefused(id: number, file: StateFile): Promise<void> {
    const { commands, position } = file.copy();
    await expect(this.restart(id, file)).rejects.toMatchObject(wrongState);
    expect(file).toMatchObject({ commands, position });
    await this.restart(id, new StateFile());
  }

  async wipe(id: number): Promise<void> {
    await this.stop(id);
    this.disks.set(id, new MemoryDisk());
    this.snapshotDisks.set(id, new MemorySnapshotDisk());
  }

  async stopReasonOf(id: number): Promise<unknown> {
    await this.until('the replica stops', () => this.replica(id).status().state === 'stopped');
    return this.replica(id).status().reason;
  }
}

/** Returns the storage of a member of another group with the same name. */
async function foreignFile(kind: StoredMachineKind, commands: number): Promise<StateFile> {
  const other = await new StoredGroup(kind, { size: 1 }).createGroup();
  await other.append('foreign', commands);
  await other.stop(1);
  return other.file(1);
}

describe.each(storedMachineKinds)('$name', (kind) => {
  describe.each([1, 3])('in a group of %i', (size) => {
    test.each([false, true])('survives restarts; has a snapshot: %s', async (hasSnapshot) => {
      const group = await new StoredGroup(kind, { size }).createGroup();
      for (let round = 0; round < 3; round += 1) {
        if (hasSnapshot && round > 0) await group.snapshotsOf(1).saveNow();
        await group.append(`round ${round}.`, 3);
        await group.restart(1);
        await group.expectCurrent(1);
      }
      expect(group.file(1).loads).toBe(kind.storesHistory ? 0 : 3);
    });

    test('survives restarts without the snapshots option', async () => {
      const group = await new StoredGroup(kind, { size, hasOption: false }).createGroup();
      await group.append('a', 3);
      await group.restart(1);
      await group.append('b', 3);
      expect(group.file(1).loads).toBe(0);
    });

    // The snapshot holds 3 commands, and the log 6. A sole member refuses a state beyond its log.
    const counts = size === 1 ? [1, 3, 5, 6] : [1, 3, 5, 6, 9];
    describe.each(counts)("refuses or replaces another group's state of %i commands", (count) => {
      test.each([false, true])('has a snapshot: %s', async (hasSnapshot) => {
        const foreign = await foreignFile(kind, count);
        const group = await new StoredGroup(kind, { size }).createGroup();
        await group.append('a', 3);
        if (hasSnapshot) await group.snapshotsOf(1).saveNow();
        await group.append('b', 3);
        await group.until('the decisions are recorded', () => group.hasRecordedDecisions(1));
        // Only a history in a decided slot proves that the state is foreign.
        if (kind.storesHistory && count <= 6) await group.expectRefused(1, foreign);
        else await group.restart(1, foreign);
        await group.expectCurrent(1);
        await group.append('c', 2);
      });
    });

    test('stops if the group is created anew, and runs once the state is removed', async () => {
      const group = new StoredGroup(kind, { size });
      const foreign = await foreignFile(kind, 4);
      for (const id of group.ids) await group.restart(id, foreign.copy());
      const read = group.replica(1).barrier('local');
      const members = group.ids.map((id) => ({ id, addresses: { memory: `memory:${id}` } }));
      await Promise.allSettled([read, group.replica(1).createGroup(members)]);
      await expect(read).rejects.toMatchObject({ cause: wrongState });
      expect(await group.stopReasonOf(1)).toMatchObject(wrongState);
      await expect(group.restart(1)).rejects.toMatchObject(wrongState);
      expect(group.file(1).commands).toEqual(foreign.commands);
      for (const id of group.ids) await group.restart(id, new StateFile());
      await group.append('a', 2);
    });
  });

  test('is left alone if a sole member loses its log, but not its empty snapshot', async () => {
    const group = await new StoredGroup(kind, { size: 1 }).createGroup();
    await group.append('a', 2);
    await group.stop(1);
    group.disks.set(1, new MemoryDisk());
    await group.start(1);
    expect(group.file(1).commands).toEqual(group.acknowledged);
    await Promise.allSettled([
      group.replica(1).createGroup([{ id: 1, addresses: { memory: 'memory:1' } }]),
    ]);
    expect(await group.stopReasonOf(1)).toMatchObject(wrongState);
    await expect(group.restart(1)).rejects.toMatchObject(wrongState);
    expect(group.file(1).commands).toEqual(group.acknowledged);
  });

  test('is left alone if all members lose their logs, but not their empty snapshots', async () => {
    const group = await new StoredGroup(kind).createGroup();
    await group.append('a', 2);
    for (const id of group.ids) await group.stop(id);
    for (const id of group.ids) group.disks.set(id, new MemoryDisk());
    for (const id of [...group.ids, ...group.ids]) await group.restart(id);
    const members = group.ids.map((id) => ({ id, addresses: { memory: `memory:${id}` } }));
    await Promise.allSettled([group.replica(1).createGroup(members)]);
    // A member stops once it reaches a quorum, so the last one may be left waiting for the others.
    const idsIn = (state: string): number[] =>
      group.ids.filter((id) => group.replica(id).status().state === state);
    await group.until('a majority stops', () => idsIn('stopped').length >= 2);
    const stopped = idsIn('stopped');
    expect([...stopped, ...idsIn('waiting')]).toHaveLength(3);
    for (const id of stopped) {
      expect(await group.stopReasonOf(id)).toMatchObject(wrongState);
      await expect(group.restart(id)).rejects.toMatchObject(wrongState);
    }
    for (const id of group.ids) expect(group.file(id).commands).toEqual(group.acknowledged);
  });

  test.each(['rolled back', 'damaged'])("is kept if a sole member's log is %s", async (fault) => {
    const group = await new StoredGroup(kind, { size: 1 }).createGroup();
    await group.append('a', 2);
    await group.stop(1);
    const olderLog = group.disks.get(1)?.copy() as MemoryDisk;
    await group.start(1);
    await group.append('b', 3);
    await group.stop(1);
    // A state with a history is rebuilt only if the damage hides the slot that would confirm it.
    const damagedSlot = group.file(1).position.slot - (kind.storesHistory ? 0 : 1);
    if (fault === 'rolled back') group.disks.set(1, olderLog);
    else group.disks.get(1)?.damage(damagedSlot);
    const outcome = await group.start(1).catch((error: unknown) => error);
    expect(group.file(1).commands).toEqual(group.acknowledged);
    expect(outcome).toMatchObject(wrongState);
  });

  test('catches up from an older copy of its own state', async () => {
    const group = await new StoredGroup(kind).createGroup();
    await group.append('a', 2);
    const older = group.file(1).copy();
    await group.append('b', 2);
    await group.restart(1, older);
    await group.expectCurrent(1);
  });

  test.each(['own', 'foreign'])('rejoins with an empty log and its %s state', async (whose) => {
    const foreign = await foreignFile(kind, 2);
    const group = await new StoredGroup(kind).createGroup();
    await group.append('a', 4);
    await group.wipe(3);
    await group.append('b', 1);
    await group.restart(3, whose === 'own' ? group.file(3) : foreign);
    await group.expectCurrent(3);
    await group.restart(3);
    await group.expectCurrent(3);
  });

  test('loads the snapshot again after a crash in the middle of a load', async () => {
    const group = await new StoredGroup(kind, { size: 1 }).createGroup();
    await group.append('a', 1);
    const older = Object.assign(group.file(1).copy(), { interruptsLoad: true });
    await group.append('more', 2);
    await group.snapshotsOf(1).saveNow();
    await group.append('b', 3);
    await expect(group.restart(1, older)).rejects.toMatchObject({ code: 'RSL_LOAD_FAILED' });
    await group.restart(1);
    await group.expectCurrent(1);
  });

  test.each([3, 6])('follows a log that was rolled back and grew by %i slots', async (count) => {
    const group = await new StoredGroup(kind, { size: 1 }).createGroup();
    await group.append('a', 2);
    await group.stop(1);
    const olderLog = group.disks.get(1)?.copy() as MemoryDisk;
    await group.start(1);
    await group.append('undone', 3);
    await group.stop(1);
    const abandoned = group.file(1).copy();
    group.disks.set(1, olderLog);
    group.acknowledged.length = 2;
    await group.restart(1, new StateFile());
    await group.append('b', count);
    if (kind.storesHistory) await group.expectRefused(1, abandoned);
    else await group.restart(1, abandoned);
    await group.append('c', 2);
  });

  test.each([true, false])(
    'recovers from a lost log tail; has the snapshots option: %s',
    async (hasOption) => {
      const group = await new StoredGroup(kind, { hasOption }).createGroup();
      await group.append('a', 6);
      await group.stop(3);
      group.disks.get(3)?.loseTail(5);
      await group.start(3);
      await group.append('b', 2);
    },
  );

  test.each(['missing', 'corrupt'])('is refused if all snapshots are %s', async (fault) => {
    const foreign = await foreignFile(kind, 2);
    const group = await new StoredGroup(kind, { size: 1 }).createGroup();
    await group.append('a', 3);
    await group.snapshotsOf(1).saveNow();
    await group.stop(1);
    const disk = group.snapshotDisk(1);
    if (fault === 'missing') group.snapshotDisks.set(1, new MemorySnapshotDisk());
    else for (const slot of disk.intactSlots) disk.damage(slot, 3);
    await expect(group.restart(1, foreign)).rejects.toMatchObject(wrongState);
    await group.restart(1, new StateFile());
    await group.expectCurrent(1);
  });

  test("refuses another group's snapshots", async () => {
    const other = await new StoredGroup(kind, { size: 1 }).createGroup();
    await other.append('foreign', 2);
    await other.snapshotsOf(1).saveNow();
    await other.stop(1);
    const group = await new StoredGroup(kind, { size: 1 }).createGroup();
    await group.append('a', 3);
    await group.stop(1);
    group.snapshotDisks.set(1, other.snapshotDisk(1));
    await expect(group.start(1)).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
    group.disks.set(1, new MemoryDisk());
    await expect(group.start(1)).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
  });

  test('needs a snapshot for the sessions of a truncated log', async () => {
    const group = new StoredGroup(kind);
    group.snapshotOverrides = { retainSlots: 0, spareSnapshots: 0 };
    await group.createGroup();
    const session = await group.replica(1).openSession();
    await group.append('a', 2);
    await group.snapshotsOf(3).saveNow();
    await group.until('the log is truncated', () => group.replica(3).status().firstSlot > 1);
    await group.append('b', 2);
    group.overrides.set(3, { snapshots: undefined });
    await expect(group.restart(3)).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
    group.overrides.clear();
    group.snapshotDisks.set(3, new MemorySnapshotDisk());
    await group.start(3);
    await session.propose(kind.command('in the session'));
    group.acknowledged.push('in the session');
    await group.expectCurrent(3);
  });

  describe('without the snapshots option', () => {
    test('is refused with an empty log', async () => {
      const group = new StoredGroup(kind, { hasOption: false });
      await expect(group.restart(1, await foreignFile(kind, 1))).rejects.toMatchObject(wrongState);
    });

    test("is refused if it is ahead of a sole member's log", async () => {
      const group = await new StoredGroup(kind, { size: 1, hasOption: false }).createGroup();
      await group.append('a', 2);
      await expect(group.restart(1, await foreignFile(kind, 3))).rejects.toMatchObject(wrongState);
    });

    test('serves no read while ahead of the group, and stops at its own command', async () => {
      const group = await new StoredGroup(kind, { hasOption: false }).createGroup();
      await group.append('a', 2);
      const { id } = await group.follower();
      await group.restart(id, await foreignFile(kind, 20));
      const replica = group.replica(id);
      const levels = ['local', 'linearizable', { atLeast: 1 }] as const;
      const reads = Promise.allSettled(levels.map((level) => replica.barrier(level)));
      await (await group.leader()).propose(kind.command('b'));
      const startMs = clock.nowMs();
      await group.until('the reads have reached the leader', () => clock.nowMs() > startMs + 1_000);
      await expect(replica.propose(kind.command('c'))).rejects.toMatchObject({ cause: wrongState });
      expect(await group.stopReasonOf(id)).toMatchObject(wrongState);
      expect((await reads).map(({ status }) => status)).toEqual(levels.map(() => 'rejected'));
    });
  });

  test.each([1, 2])('stays correct under random faults, with seed %i', async (seed) => {
    const random = new SeededRandom(seed);
    const foreignFiles = [await foreignFile(kind, 2), await foreignFile(kind, 15)];
    const files = [...foreignFiles, new StateFile()];
    const group = new StoredGroup(kind);
    group.snapshotOverrides = { retainSlots: random.pick([0, 100]), spareSnapshots: 0 };
    await group.createGroup();
    for (let round = 0; round < 15; round += 1) {
      await group.append(`round ${round}.`, 1 + random.nextInt(3));
      const id = random.pick(group.ids);
      if (random.chance(30)) await group.snapshotsOf(id).saveNow();
      files.push(group.file(id).copy());
      await group.stop(id);
      await group.append(`while down ${round}.`, random.nextInt(3));
      const file = random.pick(files);
      await group.restart(id, file.copy()).catch((error: unknown) => {
        expect(foreignFiles).toContain(file);
        expect(error).toMatchObject(wrongState);
        return group.restart(id, new StateFile());
      });
      await group.expectCurrent(id);
    }
  });
});

test('a sole member with no slots starts after a crash in a load of the empty state', async () => {
  const kind = storedMachineKinds.find(({ name }) => name === 'a defined machine with a history');
  const group = new StoredGroup(kind as StoredMachineKind, { size: 1 });
  await group.start(1);
  // Stop before the replica is elected, and so before it proposes anything.
  await group.replica(1).createGroup([{ id: 1, addresses: { memory: 'memory:1' } }]);
  await group.stop(1);
  group.file(1).interruptsLoad = true;
  await expect(group.start(1)).rejects.toMatchObject({ code: 'RSL_LOAD_FAILED' });
  expect(group.file(1).position.slot).toBe(1);
  await group.start(1);
  await group.append('a', 2);
});

test("refuses a stored version that differs from the group's version at that slot", async () => {
  const [kind] = storedMachineKinds as [StoredMachineKind];
  const group = await new StoredGroup(kind, { size: 1 }).createGroup();
  await group.append('a', 2);
  await group.stop(1);
  const file = group.file(1);
  file.position = { ...file.position, version: 2 };
  group.disks.get(1)?.persist([{ kind: 'decided-through', slot: file.position.slot }]);
  await expect(group.start(1)).rejects.toThrow('has version 2, but the group ran version 1');
});

test.each(storedMachineKinds.filter(({ storesHistory }) => storesHistory))(
  "without the snapshots option, $name stops when the log reaches a foreign state's slot",
  async (kind) => {
    const group = await new StoredGroup(kind, { hasOption: false }).createGroup();
    await group.append('a', 2);
    const [leader, { id }] = [await group.leader(), await group.follower()];
    await group.restart(id, await foreignFile(kind, 5));
    for (const text of textsOf('b', 4)) await leader.propose(kind.command(text));
    expect(await group.stopReasonOf(id)).toMatchObject(wrongState);
  },
);
