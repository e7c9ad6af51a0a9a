/** Tests creating a new group from a backup, on complete replicas with file stores. */
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileSnapshots } from '../../src/index.ts';
import { restoreBackup } from '../../src/offline/index.ts';
import { Group } from '../group.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { createTempDirectory } from '../store-fixture.ts';

const snapshotOptions = {
  everySlots: 1_000,
  everyBytes: 0,
  retainSlots: 0,
  spareSnapshots: 0,
  keep: 1,
};

let directory: string;
let group: Group;

const directoryOf = (id: number, subdirectory = 'new'): string =>
  path.join(directory, subdirectory, `${id}`);

const newGroup = (subdirectory: string): Group =>
  new Group({
    snapshots: snapshotOptions,
    machine: () => new KeyValueMachine(),
    store: (id) => fileSnapshots(directoryOf(id, subdirectory)),
  });

const entriesOf = (id: number): string[] => (group.machines.get(id) as KeyValueMachine).entries;

/**
 * Writes through the leader, and waits until every replica has the write. These replicas retain no
 * log, so a follower may install a snapshot that covers its own pending command, and would then
 * report an unknown outcome.
 */
async function put(pair: string): Promise<void> {
  const leader = await group.leader();
  await leader.barrier('linearizable');
  await leader.propose(Buffer.from(pair));
  await waitForConvergence();
}

const waitForConvergence = (): Promise<void> =>
  group.until(
    'all replicas have the same entries',
    () => new Set(group.ids.map((id) => entriesOf(id).join())).size === 1,
  );

/** Runs a separate group, closes it, and returns the path of one of its snapshots. */
async function createBackup(): Promise<string> {
  group = await newGroup('old').createGroup();
  for (const pair of ['a=1', 'b=2', 'a=3']) await put(pair);
  const { location } = await group.snapshotsOf(1).saveNow();
  await group.close();
  return location;
}

const restore = (id: number, backup: string) =>
  restoreBackup({ backup, to: directoryOf(id), group: 'tested' });

const members = () => group.ids.map((id) => ({ id, addresses: { memory: `memory:${id}` } }));

beforeEach(() => {
  directory = createTempDirectory();
});

afterEach(async () => {
  await group.close();
});

test('all members of a new group start from the backup and continue after its slot', async () => {
  const backup = await createBackup();
  group = newGroup('new');
  const { initialState } = await restore(1, backup);
  for (const id of [2, 3]) expect(await restore(id, backup)).toMatchObject({ initialState });
  for (const id of group.ids) await group.start(id);
  expect(await group.replica(1).createGroup(members())).toBe('created');
  await group.leader();
  expect(entriesOf(2)).toEqual(['a=3', 'b=2']);
  await put('c=4');
  expect(entriesOf(3)).toEqual(['a=3', 'b=2', 'c=4']);
  const firstMembership = { number: 1, firstSlot: initialState.slot + 1, initialState };
  for (const id of group.ids) {
    expect(group.replica(id).executedThrough).toBeGreaterThan(initialState.slot);
    // After its first slot, each replica saves a snapshot that has the new group's membership.
    await group.until(
      'a snapshot is saved',
      () => group.snapshotsOf(id).list[0]?.membership.number === 1,
    );
    expect(group.snapshotsOf(id).list[0]?.membership).toMatchObject(firstMembership);
  }
});

test('a replica restarts from the backup until it has saved its own snapshot', async () => {
  const backup = await createBackup();
  group = newGroup('new');
  for (const id of group.ids) await restore(id, backup);
  for (const id of group.ids) await group.start(id);
  for (const id of group.ids) group.snapshotsOf(id).pauseSaving();
  await group.replica(1).createGroup(members());
  await group.leader();
  await put('c=4');
  for (const round of ['from the backup', 'from a saved snapshot']) {
    for (const id of group.ids) await group.stop(id);
    for (const id of group.ids) await group.start(id);
    if (round === 'from the backup') {
      for (const id of group.ids) expect(group.snapshotsOf(id).list[0]?.membership.number).toBe(0);
    }
    await group.leader();
    await put(`${round}=1`);
    for (const id of group.ids) await group.snapshotsOf(id).saveNow();
  }
  expect(entriesOf(1)).toEqual(
    ['a=3', 'b=2', 'c=4', 'from a saved snapshot=1', 'from the backup=1'].sort(),
  );
});

test('a replica that loses its snapshot directory fetches the state from a peer', async () => {
  const backup = await createBackup();
  group = newGroup('new');
  for (const id of group.ids) await restore(id, backup);
  for (const id of group.ids) await group.start(id);
  await group.replica(1).createGroup(members());
  await group.leader();
  await put('c=4');
  const { id } = await group.follower();
  await group.stop(id);
  fs.rmSync(directoryOf(id), { recursive: true });
  await group.start(id);
  await waitForConvergence();
  expect(entriesOf(id)).toEqual(['a=3', 'b=2', 'c=4']);
});

test('createGroup fails if the members have different initial states', async () => {
  const backup = await createBackup();
  group = newGroup('new');
  for (const id of [1, 2]) await restore(id, backup);
  for (const id of group.ids) await group.start(id);
  const creating = group.replica(1).createGroup(members());
  await expect(creating).rejects.toMatchObject({ code: 'RSL_GROUP_EXISTS' });
  await expect(creating).rejects.toThrow(/replica 3 has an empty state/);
});

test('if the member that proposes was not restored, the error says to restore', async () => {
  const backup = await createBackup();
  group = newGroup('new');
  for (const id of [1, 2]) await restore(id, backup);
  for (const id of group.ids) await group.start(id);
  await expect(group.replica(3).createGroup(members())).rejects.toThrow(
    /proposal of member 3: .* from an empty state.* restore the same backup into each/,
  );
  await expect(group.replica(1).createGroup(members())).rejects.toThrow('restore the same backup');
});

test('rejects a backup for a replica whose group did not start from it', async () => {
  const backup = await createBackup();
  group = await newGroup('new').createGroup();
  await put('x=1');
  await group.stop(3);
  await group.snapshotsOf(2).saveNow();
  await group.stop(2);
  await expect(restore(2, backup)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
  const elsewhere = path.join(directory, 'elsewhere');
  await restoreBackup({ backup, to: elsewhere, group: 'tested' });
  const other = new Group({ snapshots: snapshotOptions, store: () => fileSnapshots(elsewhere) });
  other.disks.set(3, group.disks.get(3) as never);
  await expect(other.start(3)).rejects.toMatchObject({
    code: 'RSL_WRONG_STORE',
    message: expect.stringMatching(
      /is a restored backup, but the log belongs to \w+, which did not/,
    ),
  });
});

test('a replica with a corrupt backup fails every start instead of starting empty', async () => {
  const backup = await createBackup();
  group = newGroup('new');
  const { location } = await restore(1, backup);
  const bytes = fs.readFileSync(location);
  const offset = bytes.indexOf('a=3');
  bytes.write('a=4', offset);
  fs.writeFileSync(location, bytes);
  for (const _ of [1, 2]) {
    await expect(group.start(1)).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_CORRUPT' });
  }
  expect(fs.readFileSync(location)).toEqual(bytes);
});

test.each([0, -1])('the same holds if byte %i, in the header or footer, is corrupt', async (at) => {
  const backup = await createBackup();
  group = newGroup('new');
  const { location } = await restore(1, backup);
  const bytes = fs.readFileSync(location);
  bytes.subarray(at).fill(0xff, 0, 1);
  fs.writeFileSync(location, bytes);
  for (const _ of [1, 2])
    await expect(group.start(1)).rejects.toMatchObject({ code: 'RSL_SNAPSHOT_CORRUPT' });
});

test('a restored group reuses no slot or fencing token of the old group', async () => {
  const recordTokens = (tokens: string[]): void => {
    for (const id of group.ids)
      group.replica(id).on('leading', ({ fencingToken }) => tokens.push(fencingToken));
  };
  const [oldTokens, newTokens]: [string[], string[]] = [[], []];
  group = await newGroup('old').createGroup();
  await put('a=1');
  const { location: backup } = await group.snapshotsOf(1).saveNow();
  recordTokens(oldTokens);
  for (let i = 0; i < 3; i += 1) await (await group.leader()).transferLeadership();
  await put('a=lost');
  const old = (await group.leader()).status();
  await group.close();

  group = newGroup('new');
  for (const id of group.ids) await restore(id, backup);
  for (const id of group.ids) await group.start(id);
  recordTokens(newTokens);
  await group.replica(1).createGroup(members());
  await group.until('a leader has a token', () => newTokens.length > 0);
  expect(oldTokens.map((token) => token < (newTokens[0] as string))).toEqual([true, true, true]);
  const leader = await group.leader();
  expect(leader.status().restoredFrom).toBe(old.groupId);
  // A consumer that resumes after its last slot in the old group must not skip new commands.
  const stream = leader.executed({ from: old.executedThrough + 1 })[Symbol.asyncIterator]();
  await expect(stream.next()).rejects.toMatchObject({ code: 'RSL_STREAM_BEHIND' });
});
