/** Tests `replay`, which rebuilds a state from a stopped replica's snapshots and log. */
import fs from 'node:fs';
import path from 'node:path';
import { createStopValue } from '@rsl/core/internal';
import { StandaloneLog, StandaloneMachine } from '@rsl/fixtures/core/standalone-machine.ts';
import { MemorySnapshotDisk } from '@rsl/testing';
import { beforeEach, describe, expect, test } from 'vitest';
import { imageLayout } from '../../src/image-layout.ts';
import { fileSnapshots } from '../../src/index.ts';
import { inspectSnapshots } from '../../src/inspect/index.ts';
import { replay, restoreBackup } from '../../src/offline/index.ts';
import { writeSnapshot } from '../../src/offline/write-snapshot.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { ServiceFixture } from '../service-fixture.ts';
import { createPortContext, createTempDirectory } from '../store-fixture.ts';
import { toDecidedLog, membershipOf } from './decided-log.ts';

const commands = ['a=1', 'b=2', 'a=3', 'c=4', 'b=5', 'a=6', 'd=7', 'a=8'];

let standalone: StandaloneMachine;
let machine: KeyValueMachine;

beforeEach(async () => {
  machine = new KeyValueMachine();
  standalone = new StandaloneMachine(machine);
  await standalone.start();
});

/** Executes each command in a separate slot, and returns the entries after each. */
function execute(commandList = commands): string[][] {
  return commandList.map((command) => {
    standalone.execute(command);
    return machine.entries;
  });
}

/** Saves the current state of `standalone` into `directory`, which need not be empty. */
async function saveSnapshot(directory = createTempDirectory(), group = 'feedfacefeedface') {
  const slot = standalone.state.executedThrough;
  const descriptor = { slot, membership: membershipOf(group), layout: imageLayout };
  const scratch = createTempDirectory();
  const image = () => standalone.state.save();
  const { meta, location } = await writeSnapshot({
    directory: scratch,
    group: 'tested',
    descriptor,
    image,
  });
  fs.copyFileSync(location, path.join(directory, path.basename(location)));
  return { directory, meta, file: path.join(directory, path.basename(location)) };
}

const corruptFile = (file: string): void => {
  const bytes = fs.readFileSync(file);
  const offset = bytes.length - 100;
  bytes[offset] = (bytes[offset] as number) ^ 1;
  fs.writeFileSync(file, bytes);
};

async function runReplay(options: Partial<Parameters<typeof replay>[0]> = {}) {
  const stateMachine = new KeyValueMachine();
  const log = toDecidedLog(standalone.log);
  const result = await replay({ log, stateMachine, ...options });
  return { ...result, entries: stateMachine.entries, executed: stateMachine.executed };
}

describe('replay', () => {
  test('rebuilds the state after any slot', async () => {
    const states = execute();
    for (const [i, entries] of states.entries()) {
      expect(await runReplay({ through: i + 1 })).toMatchObject({ slot: i + 1, entries });
    }
    const { slot, timeMs } = await runReplay();
    expect({ slot, timeMs }).toEqual({ slot: 8, timeMs: standalone.state.timeMs });
  });

  test('starts from the file of a backup, unless it is from another group', async () => {
    execute(commands.slice(0, 3));
    const [own, foreign] = [await saveSnapshot(), await saveSnapshot(undefined, 'ab'.repeat(8))];
    const entries = execute(commands.slice(3)).at(-1);
    const replayed = await runReplay({ snapshots: own.file });
    expect(replayed).toMatchObject({ baseSnapshot: own.meta, entries });
    const refused = runReplay({ snapshots: foreign.file });
    await expect(refused).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
  });

  test('starts from the newest snapshot at or before the target slot', async () => {
    const states = execute(commands.slice(0, 3));
    const { directory } = await saveSnapshot();
    states.push(...execute(commands.slice(3, 5)));
    await saveSnapshot(directory);
    states.push(...execute(commands.slice(5)));
    const replayThrough = (through: number) => runReplay({ snapshots: directory, through });
    expect(await replayThrough(8)).toMatchObject({
      entries: states[7],
      executed: [6, 7, 8],
      baseSnapshot: { slot: 5 },
    });
    expect(await replayThrough(5)).toMatchObject({
      entries: states[4],
      executed: [],
      baseSnapshot: { slot: 5 },
    });
    expect(await replayThrough(4)).toMatchObject({
      entries: states[3],
      executed: [4],
      baseSnapshot: { slot: 3 },
    });
    expect(await replayThrough(2)).toMatchObject({
      entries: states[1],
      executed: [1, 2],
      baseSnapshot: undefined,
    });
  });

  test('skips a snapshot that fails verification', async () => {
    execute(commands.slice(0, 3));
    const { directory } = await saveSnapshot();
    execute(commands.slice(3, 5));
    corruptFile((await saveSnapshot(directory)).file);
    const states = execute(commands.slice(5));
    const result = await runReplay({ snapshots: directory });
    expect(result).toMatchObject({
      entries: states[2],
      executed: [4, 5, 6, 7, 8],
      baseSnapshot: { slot: 3 },
    });
  });

  test('fails if the log is truncated and no valid snapshot reaches it', async () => {
    execute(commands.slice(0, 5));
    const { directory, file } = await saveSnapshot();
    execute(commands.slice(5));
    standalone.log.truncate(6);
    expect(await runReplay({ snapshots: directory })).toMatchObject({
      slot: 8,
      executed: [6, 7, 8],
    });
    await expect(runReplay()).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
    corruptFile(file);
    const failing = runReplay({ snapshots: directory });
    await expect(failing).rejects.toMatchObject({ code: 'RSL_LOG_TRUNCATED' });
  });

  test('does not go past the last slot known to be decided', async () => {
    execute();
    await expect(runReplay({ through: 9 })).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
    const { directory } = await saveSnapshot();
    const emptyLog = toDecidedLog(new StandaloneLog());
    const result = await runReplay({ log: emptyLog, snapshots: directory });
    expect(result).toMatchObject({ slot: 8, executed: [], entries: machine.entries });
  });

  test('rejects a snapshot of another group', async () => {
    execute();
    const { directory } = await saveSnapshot(undefined, '0000111122223333');
    const other = runReplay({ snapshots: directory });
    await expect(other).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
  });

  test('does not execute the slots listed in skip', async () => {
    execute();
    expect(await runReplay({ skip: [8] })).toMatchObject({
      slot: 8,
      executed: [1, 2, 3, 4, 5, 6, 7],
    });
  });

  test('does not execute the slots that the log records as skipped', async () => {
    execute();
    const log = { ...toDecidedLog(standalone.log), skippedSlots: [7] };
    expect(await runReplay({ log, skip: [8] })).toMatchObject({ executed: [1, 2, 3, 4, 5, 6] });
  });

  test('saves the same snapshot as the replica would have', async () => {
    execute(commands.slice(0, 5));
    const { meta } = await saveSnapshot();
    execute(commands.slice(5));
    const to = path.join(createTempDirectory(), 'elsewhere');
    const result = await runReplay({ through: 5, to });
    expect(result.saved?.meta).toEqual(meta);
    const { damage, snapshots } = await inspectSnapshots(to, { verify: true });
    expect({ damage, metas: snapshots.map((snapshot) => snapshot.meta) }).toEqual({
      damage: [],
      metas: [meta],
    });
    const fromSaved = await runReplay({ snapshots: to });
    expect(fromSaved).toMatchObject({ entries: machine.entries, executed: [6, 7, 8] });
  });

  describe('before the latest membership change', () => {
    const first = membershipOf('feedfacefeedface');
    const members = first.members.map((member) => ({ ...member, id: 2 }));
    const second = { ...first, number: 2, firstSlot: 3, members, previous: first.members };

    /** Slots 2 and 4 each end a configuration. */
    function executeChanges() {
      for (const command of ['a=1', 'b=2']) {
        standalone.execute(command);
        standalone.executeValue(createStopValue({ members, nextLeader: 2, cookie: undefined }));
      }
      const membership = { ...second, number: 3, firstSlot: 5, previous: members };
      return { ...toDecidedLog(standalone.log), membership };
    }

    test.for([
      [1, first],
      [2, second],
      [3, second],
    ] as const)('saves slot %i with the membership of its time', async ([through, membership]) => {
      const { saved } = await runReplay({
        log: executeChanges(),
        through,
        to: createTempDirectory(),
      });
      expect(saved?.meta.membership).toEqual(membership);
    });

    // A crash can come between the record that decides a stop and that of the next configuration.
    test.for([
      ['an initial member', first],
      ['a member that was added', undefined],
    ] as const)('follows a change that %s has yet to record', async ([, firstMembership]) => {
      const changed = executeChanges();
      const log = { ...changed, firstMembership, membership: second };
      const { saved } = await runReplay({ log, to: createTempDirectory() });
      expect(saved?.meta.membership).toEqual(changed.membership);
    });

    test("prefers a snapshot's membership to an older one in the log", async () => {
      const changed = executeChanges();
      const snapshots = createTempDirectory();
      await runReplay({ log: changed, through: 3, to: snapshots });
      const log = { ...changed, membership: first };
      const { saved } = await runReplay({ log, snapshots, through: 3, to: createTempDirectory() });
      expect(saved?.meta.membership).toEqual(second);
    });

    test('saves a backup of a restored group whose slots a restore does not reuse', async () => {
      const snapshots = createTempDirectory();
      execute(['c=3']);
      const backup = (await saveSnapshot()).directory;
      const { initialState } = await restoreBackup({
        backup,
        to: snapshots,
        group: 'tested',
        slot: 1,
      });
      const changed = executeChanges();
      const log = {
        ...changed,
        firstSlot: 2,
        firstMembership: { ...first, firstSlot: 2, initialState },
        membership: { ...changed.membership, firstSlot: 6, initialState },
      };
      const to = createTempDirectory();
      await runReplay({ log, snapshots, through: 2, to });
      const restored = await restoreBackup({ backup: to, to: createTempDirectory(), group: 'new' });
      expect(restored.initialState.slot).toBe(10 ** 12 + 2);
    });

    test('advises another member if the log does not have the earlier membership', async () => {
      const log = { ...executeChanges(), firstMembership: undefined };
      const result = runReplay({ log, through: 1, to: createTempDirectory() });
      await expect(result).rejects.toThrow(/no membership for slot 2; use .* another member/);
    });
  });

  test('writes the same initial state for a new group as restoring a backup does', async () => {
    execute();
    const { directory } = await saveSnapshot();
    const createTarget = () => ({ to: createTempDirectory(), group: 'new' });
    const { writeInitialState } = await runReplay();
    const { initialState, location } = await writeInitialState(createTarget());
    expect(initialState).toMatchObject({ slot: 10 ** 12 + 8, from: 'feedfacefeedface' });
    expect(await restoreBackup({ backup: directory, ...createTarget() })).toMatchObject({
      initialState,
    });

    // The new group's log can be replayed from that initial state.
    const log = toDecidedLog(new StandaloneLog());
    const { slot } = initialState;
    const membership = {
      ...membershipOf('0000111122223333'),
      firstSlot: slot + 1,
      initialState,
    };
    const newLog = {
      ...log,
      name: 'new',
      group: membership.group,
      firstSlot: slot + 1,
      decidedThrough: slot,
    };
    const snapshots = path.dirname(location);
    const result = await runReplay({ log: { ...newLog, membership }, snapshots });
    expect(result).toMatchObject({ slot, entries: machine.entries });
    const other = { ...membership, initialState: { ...initialState, slot: 7 } };
    const mismatched = runReplay({ log: { ...newLog, membership: other }, snapshots });
    await expect(mismatched).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
  });

  test('an initial state can be given a higher slot number, but not a lower one', async () => {
    const states = execute();
    const { writeInitialState } = await runReplay();
    const target = { to: createTempDirectory(), group: createPortContext().group };
    for (const slot of [7, 8.5, 2 ** 53])
      await expect(writeInitialState({ ...target, slot })).rejects.toThrow(/slot: .* from 8 to/);
    const { initialState } = await writeInitialState({ ...target, slot: 1_000 });
    expect(initialState.slot).toBe(1_000);

    // The old group refuses the snapshot, and the first replica of a new group loads it.
    const options = { store: fileSnapshots(target.to) };
    const start = (group: string | undefined) =>
      new ServiceFixture(new KeyValueMachine()).start(new MemorySnapshotDisk(), {
        ...options,
        group,
      });
    await expect(start('feedfacefeedface')).rejects.toMatchObject({ code: 'RSL_WRONG_STORE' });
    const fresh = await start(undefined);
    expect(fresh.standalone.state.executedThrough).toBe(1_000);
    expect(fresh.machine.entries).toEqual(states.at(-1));
    await fresh.close();
  });

  test('refuses to save into a directory that is not empty', async () => {
    execute();
    const to = createTempDirectory();
    fs.writeFileSync(path.join(to, 'mine'), 'mine');
    await expect(runReplay({ to })).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
    expect(fs.readdirSync(to)).toEqual(['mine']);
  });
});
