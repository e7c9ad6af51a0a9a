/** Tests writing an archive, and replaying it. */
import fs from 'node:fs';
import path from 'node:path';
import { encodeCheckedJson } from '@rsl/core/protocol';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  decodeSlotRun,
  encodeSlotRun,
  openArchive,
  openArchiveWriter,
} from '../../src/archive/index.ts';
import { openReplay, restoreBackup } from '../../src/offline/index.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { createTempDirectory } from '../store-fixture.ts';
import {
  ArchivedGroup,
  copyOf,
  filesOf,
  hourMs,
  replayArchive,
  startMs,
} from './archived-group.ts';

const failure = (code: string, text = '') => ({ code, message: expect.stringContaining(text) });
const slotFilesOf = (directory: string) => filesOf(directory).filter((n) => n.endsWith('.slots'));
const statusOf = async (directory: string) => (await openArchive(directory)).status();

test('a run of slots survives its encoding, and damage to it is noticed', async () => {
  const archived = await ArchivedGroup.open();
  archived.runner.skippedSlots.add(2);
  for (let i = 0; i < 3; i += 1) archived.write();
  const { group, membership, pending } = archived;
  const run = { group, name: 'tested', membership, slots: pending };
  const bytes = encodeSlotRun(run);
  expect(decodeSlotRun(bytes)).toEqual(run);
  expect(decodeSlotRun(encodeSlotRun({ ...run, slots: [] })).slots).toEqual([]);
  expect(() => decodeSlotRun(bytes.subarray(0, -1))).toThrow('damaged');
});

describe('a replay', () => {
  test('rebuilds every slot, and a backup of it, through changes of membership', async () => {
    const group = await ArchivedGroup.open();
    group.runner.skippedSlots.add(2);
    await group.writeFiles(1);
    group.changeMembership();
    await group.snapshot();
    group.changeMembership();
    await group.writeFiles(1);
    for (const [through, entries] of group.states) {
      const to = createTempDirectory();
      const result = await replayArchive(group.directory, { through, to });
      expect(result).toMatchObject({ entries, unverifiedSlots: 0 });
      expect(result.saved?.meta.membership.number).toBe([1, 1, 2, 3, 3, 3][through - 1]);
    }
  });

  test('takes no interrupted copy for the whole archive', async () => {
    const group = await ArchivedGroup.open();
    await group.writeFiles(3);
    // A tool that copies in the order of the names leaves the manifests for last.
    const copy = copyOf(group.directory, slotFilesOf(group.directory).slice(0, 2));
    const error = failure('RSL_LOG_CORRUPT', 'manifest-*.json is missing');
    await expect(replayArchive(copy)).rejects.toMatchObject(error);
    await expect(replayArchive(copy)).rejects.toThrow('--through 4');
    expect(await replayArchive(copy, { through: 4 })).toMatchObject({ slot: 4 });
  });

  test('verifies each slot, and counts those without a record', async () => {
    const group = await ArchivedGroup.open();
    for (let i = 0; i < 4; i += 1) group.write();
    group.pending = group.pending.map((one) => ({
      ...one,
      outcomes: [one.outcomes, 0, one.outcomes, 5][one.slot - 1] as number,
    }));
    await group.flush();
    const { directory } = group;
    const counts = { verifiedSlots: 2, unverifiedSlots: 1 };
    expect(await replayArchive(directory, { through: 3 })).toMatchObject(counts);
    expect((await statusOf(directory)).unrecordedSlots).toBe(1);
    await expect(replayArchive(directory)).rejects.toMatchObject({ slot: 4 });
    expect(await replayArchive(directory, { verifies: false })).toMatchObject({ slot: 4 });
    expect(await replayArchive(directory, { acceptMismatchAt: 4 })).toMatchObject({ slot: 4 });
  });

  test('goes in steps, which can stop and go on, and end before a hole', async () => {
    const group = await ArchivedGroup.open();
    for (let i = 0; i < 600; i += 1) group.write('a=1');
    await group.flush();
    await group.writeFiles(2);
    fs.rmSync(path.join(group.directory, slotFilesOf(group.directory)[1] as string));
    const log = await openArchive(group.directory);
    const replayer = await openReplay({ log, stateMachine: new KeyValueMachine() });
    const slots: number[] = [];
    for await (const slot of replayer.steps(604)) if (slots.push(slot) === 300) break;
    const rest = async () => {
      for await (const slot of replayer.steps(604)) slots.push(slot);
    };
    await expect(rest()).rejects.toMatchObject(failure('RSL_LOG_CORRUPT', 'slots 601 to 602'));
    expect(slots).toEqual(Array.from({ length: 600 }, (_, i) => i + 1));
  });

  test('fails across a gap, and works on both sides of it', async () => {
    const group = await ArchivedGroup.open();
    await group.writeFiles(1);
    group.write();
    group.write();
    group.pending = [];
    await group.snapshot();
    await group.writeFiles(1);
    const { directory, states } = group;
    for (const through of [2, 4, 6])
      expect((await replayArchive(directory, { through })).entries).toEqual(states.get(through));
    const inGap = failure('RSL_LOG_TRUNCATED', 'gap from slot 3 to 4');
    await expect(replayArchive(directory, { through: 3 })).rejects.toMatchObject(inGap);
    await expect(replayArchive(directory, { startThrough: 2 })).rejects.toMatchObject(inGap);
    await expect((await openArchive(directory)).slotAt(startMs + 3_000)).rejects.toMatchObject(
      inGap,
    );
    const gaps = [{ firstSlot: 3, lastSlot: 4, fromMs: startMs + 2_000 }];
    expect(await statusOf(directory)).toMatchObject({ gaps, damage: [] });
  });

  test('is the only way to a restore, which refuses the snapshots alone', async () => {
    const group = await ArchivedGroup.open();
    await group.writeFiles(1);
    await group.snapshot();
    for (const backup of [group.directory, group.writer.snapshotsDirectory]) {
      const restoring = restoreBackup({ backup, to: createTempDirectory(), group: 'new' });
      await expect(restoring).rejects.toThrow('rsl replay --archive');
    }
  });
});

describe('a damaged file', () => {
  async function createArchive(id?: string) {
    const group = await ArchivedGroup.open(id);
    group.write();
    await group.snapshot();
    await group.writeFiles(2);
    await group.snapshot();
    await group.writeFiles(1);
    await group.addRelease(id ?? 'own');
    return group;
  }

  const faults: Record<string, (file: string, foreign: string) => void> = {
    missing: (file) => fs.rmSync(file),
    empty: (file) => fs.truncateSync(file, 0),
    truncated: (file) => fs.truncateSync(file, fs.statSync(file).size - 3),
    corrupt(file) {
      const bytes = fs.readFileSync(file);
      const offset = bytes.length - (file.endsWith('.snapshot') ? 60 : 5);
      fs.writeFileSync(file, bytes.fill((bytes[offset] as number) ^ 1, offset, offset + 1));
    },
    foreign: (file, foreign) => fs.copyFileSync(foreign, file),
  };

  test.each(Object.entries(faults))('that is %s is named', async (kind, damage) => {
    const [group, other] = [await createArchive(), await createArchive('0123456789abcdef')];
    const foreignNames = filesOf(other.directory);
    for (const [i, name] of filesOf(group.directory).entries()) {
      const isManifest = name.includes('manifest');
      if (isManifest && kind === 'missing') continue; // Another manifest takes its place.
      const copy = copyOf(group.directory);
      const file = path.join(copy, name);
      damage(file, path.join(other.directory, foreignNames[i] as string));
      const messages = await statusOf(copy).then(
        (status) => status.damage.map(({ message }) => message),
        (error) => [error.message],
      );
      expect(messages, name).toEqual([expect.stringContaining(file)]);
      const whole = replayArchive(copy, { startThrough: 1 });
      if (name.endsWith('.slots') || name.endsWith('01.snapshot'))
        await expect(whole, name).rejects.toThrow(file);
      for (const replaying of [() => whole, () => replayArchive(copy)]) {
        const result = await replaying().catch((error) => error);
        if (result instanceof Error) expect(result.message).toContain(file);
        else expect(result.entries, name).toEqual(group.states.get(7));
      }
    }
  });

  test('of a newer format is refused as such', async () => {
    const { directory } = await createArchive();
    const file = path.join(directory, 'log/manifest-0000000000000099.json');
    fs.writeFileSync(file, encodeCheckedJson({ format: 2 }));
    await expect(openArchive(directory)).rejects.toMatchObject(failure('RSL_INCOMPATIBLE', file));
  });
});

describe('a copy', () => {
  test('has the whole history before, during and after a merge', async () => {
    const group = await ArchivedGroup.open();
    await group.writeFiles(4);
    await group.writer.confirm(Date.now());
    const { directory } = group;
    const reader = await openArchive(directory);
    const withoutDeletions = copyOf(directory);
    const parts = slotFilesOf(directory);
    await group.writer.maintain(Infinity, Date.now() + hourMs);
    const merged = slotFilesOf(directory).filter((name) => !parts.includes(name));
    const halfMerged = copyOf(
      directory,
      filesOf(directory).filter((name) => name !== parts[2]),
    );
    const arriving = copyOf(directory);
    for (const name of merged) fs.truncateSync(path.join(arriving, name), 900);
    for (const name of ['log/a.slots.1f2e.partial', 'snapshots/b.partial', '0123456789abcdef.tmp'])
      fs.cpSync(path.join(directory, parts[0] as string), path.join(halfMerged, name));
    await group.maintain(Infinity, Date.now() + hourMs);
    expect(slotFilesOf(directory)).toEqual(merged);
    copyOf(directory, filesOf(directory), withoutDeletions);
    for (const copy of [directory, halfMerged, arriving, withoutDeletions])
      expect((await replayArchive(copy)).entries).toEqual(group.states.get(8));
    for (const copy of [directory, halfMerged, withoutDeletions])
      expect((await statusOf(copy)).damage).toEqual([]);
    expect((await replayArchive(directory, { log: reader })).slot).toBe(8);
  });

  test('is followed up to a missing file, which is reported after a minute', async () => {
    const group = await ArchivedGroup.open();
    await group.writeFiles(1);
    const copy = copyOf(group.directory);
    const follower = await openArchive(copy);
    await group.writeFiles(4);
    const [, second, third, , fifth] = slotFilesOf(group.directory) as [string, ...string[]];
    const deliver = async (name = '') => {
      copyOf(group.directory, [name], copy);
      await follower.refresh();
      return follower.decidedThrough;
    };
    expect([await deliver(third), await deliver(second), await deliver(fifth)]).toEqual([2, 6, 6]);
    const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 61_000);
    onTestFinished(() => clock.mockRestore());
    await follower.refresh();
    await expect(follower.read(7, follower.decidedThrough, () => {})).rejects.toThrow('7 to 8');
  });
});

describe('retention', () => {
  test('keeps the whole window, and erases older slots, snapshots and releases', async () => {
    const group = await ArchivedGroup.open();
    const { directory } = group;
    const release = await group.addRelease('old');
    fs.utimesSync(path.join(directory, `releases/${release}.json`), 1, 1);
    group.write('secret=erase-me');
    await group.snapshot();
    group.write('secret=');
    await group.snapshot();
    await group.writeFiles(1);
    await group.snapshot();
    await group.writeFiles(1);
    const withoutDeletions = copyOf(directory);
    await group.maintain(1_000, startMs + 4_000);
    const texts = filesOf(directory).map((name) => fs.readFileSync(path.join(directory, name)));
    expect(texts.filter((text) => text.includes('erase-me'))).toEqual([]);
    expect(fs.readdirSync(group.writer.releasesDirectory)).toEqual([]);
    expect(group.writer.hasExpired(release)).toBe(true);
    const window = { fromSlot: 2, throughSlot: 6, fromMs: startMs + 2_000 };
    expect(await statusOf(directory)).toMatchObject({ window, snapshots: [2, 4], damage: [] });
    for (let through = 2; through <= 6; through += 1)
      expect((await replayArchive(directory, { through })).entries).toEqual(
        group.states.get(through),
      );
    const expired = failure('RSL_LOG_TRUNCATED', 'before the window');
    await expect(replayArchive(directory, { through: 1 })).rejects.toMatchObject(expired);
    await expect((await openArchive(directory)).read(2, 6, () => {})).rejects.toMatchObject(
      expired,
    );
    copyOf(directory, filesOf(directory), withoutDeletions);
    expect((await replayArchive(withoutDeletions, { through: 1 })).slot).toBe(1);
  });

  test('keeps what is older than a corrupt snapshot', async () => {
    const group = await ArchivedGroup.open();
    await group.writeFiles(1);
    await group.snapshot();
    const file = path.join(group.writer.snapshotsDirectory, '0000000000000002.snapshot');
    fs.writeFileSync(file, fs.readFileSync(file).fill(7, 4_110, 4_111));
    for (const nowMs of [startMs + hourMs, startMs + 2 * hourMs])
      await expect(group.writer.maintain(1_000, nowMs)).rejects.toThrow(file);
    expect((await replayArchive(group.directory)).entries).toEqual(group.states.get(2));
  });

  test('may leave an idle archive only a snapshot, from which a writer goes on', async () => {
    const group = await ArchivedGroup.open();
    await group.writeFiles(1);
    await group.snapshot();
    await group.maintain(1_000, startMs + hourMs);
    expect(slotFilesOf(group.directory)).toEqual([]);
    await group.writer.close();
    group.writer = await group.openWriter();
    await group.writeFiles(1);
    expect((await replayArchive(group.directory)).entries).toEqual(group.states.get(4));
  });
});

describe('the slot of a time', () => {
  test('is the last one at or before it, within the window', async () => {
    const group = await ArchivedGroup.open();
    await group.writeFiles(2);
    group.write('void=1', startMs + hourMs, /* round */ 1);
    await group.writeFiles(1);
    await group.writer.confirm(startMs + 20_000);
    const archive = await openArchive(group.directory);
    const slotAt = (ms: number) => archive.slotAt(startMs + ms);
    const times = [1_000, 1_999, 2_000, 2_500, 4_500, 6_000, 7_000, 20_000];
    expect(await Promise.all(times.map(slotAt))).toEqual([1, 1, 2, 2, 5, 6, 7, 7]);
    await expect(slotAt(999)).rejects.toThrow('before the window');
    await expect(slotAt(20_001)).rejects.toThrow('after the window');
    fs.rmSync(path.join(group.directory, slotFilesOf(group.directory)[1] as string));
    const damaged = await openArchive(group.directory);
    await expect(damaged.slotAt(startMs + 3_000)).rejects.toThrow('4.slots is missing');
    expect(await damaged.slotAt(startMs + 1_500)).toBe(1);
  });

  test.each([true, false])('is refused where a reset blurs it (one file: %s)', async (isOne) => {
    const group = await ArchivedGroup.open();
    await group.writeFiles(1);
    group.write('ahead=1', startMs + 50_000);
    if (!isOne) await group.flush();
    group.resetTime(startMs + 10_000);
    group.write('later=1', startMs + 20_000);
    group.write('later=2', startMs + 60_000);
    await group.flush();
    const archive = await openArchive(group.directory);
    const slotAt = (ms: number) => archive.slotAt(startMs + ms);
    expect([await slotAt(1_500), await slotAt(55_000)]).toEqual([1, 5]);
    await expect(slotAt(5_000)).rejects.toThrow('ambiguous');
    await expect(slotAt(30_000)).rejects.toThrow('after slot 2, and after 5');
  });
});

describe('a writer', () => {
  test('is alone, and refuses the folder of another group or of something else', async () => {
    const { directory, openWriter } = await ArchivedGroup.open();
    await expect(openWriter()).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
    const other = { group: '0123456789abcdef', name: 'tested' };
    await expect(openArchiveWriter(directory, other)).rejects.toThrow('needs a new folder');
    const used = createTempDirectory();
    fs.writeFileSync(path.join(used, 'notes.txt'), '');
    await expect(openArchiveWriter(used, other)).rejects.toThrow('is no archive');
  });

  test('goes on after its last intact file, and repeats no slot', async () => {
    const group = await ArchivedGroup.open();
    const { directory } = group;
    for (let i = 0; i < 4; i += 1) group.write();
    const slots = [...group.pending];
    for (const end of [2, 4]) {
      group.pending = slots.slice(0, end);
      await group.flush();
    }
    await group.writer.close();
    fs.truncateSync(path.join(directory, slotFilesOf(directory)[1] as string), 10);
    fs.writeFileSync(path.join(directory, '0123456789abcdef.tmp'), 'left over');
    group.writer = await group.openWriter();
    expect(group.writer.lastSlot).toBe(2);
    group.pending = slots;
    await group.flush();
    expect((await replayArchive(directory)).entries).toEqual(group.states.get(4));
    expect(fs.readdirSync(directory).filter((name) => name.endsWith('.tmp'))).toEqual([]);
  });
});

test('dates the newest snapshot by its content, also after a restart', async () => {
  const group = await ArchivedGroup.open();
  await group.writeFiles(1);
  await group.snapshot();
  await group.writer.close();
  group.writer = await group.openWriter();
  // The archiver saves the next one a day later, and only that lets erased data expire.
  expect(group.writer.lastSnapshot?.timeMs).toBe(startMs + 2_000);
});
