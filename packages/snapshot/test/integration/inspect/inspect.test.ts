/** Tests that `inspectSnapshots` reports contents and corruption, and modifies nothing. */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { nodeFileSystem } from '../../../src/store/file-system.ts';
import { inspectSnapshots } from '../../../src/inspect/index.ts';
import { descriptorOf, sampleBytes, sampleMeta } from '../../sample-content.ts';
import { openStore, createTempDirectory } from '../../store-fixture.ts';

const options = { chunkBytes: 512 };

/** Captures the content and metadata of a directory and its files, except for access times. */
function fingerprint(directory: string): string[] {
  const describeFile = (file: string): string => {
    const { ctimeNs, ino, mode, mtimeNs, nlink, size } = fs.lstatSync(file, { bigint: true });
    const isFile = fs.lstatSync(file).isFile();
    const content = isFile ? createHash('sha256').update(fs.readFileSync(file)).digest('hex') : '';
    return `${file} ${ino} ${mode} ${nlink} ${size} ${mtimeNs} ${ctimeNs} ${content}`;
  };
  const names = fs.readdirSync(directory).sort();
  return [
    describeFile(directory),
    ...names.map((name) => describeFile(path.join(directory, name))),
  ];
}

const watched: { readonly directory: string; readonly before: string[] }[] = [];

/** Registers a directory that must be unchanged when the test ends. */
function expectUnchanged(directory: string): string {
  watched.push({ directory, before: fingerprint(directory) });
  return directory;
}

afterEach(() => {
  for (const { directory, before } of watched.splice(0)) {
    expect(fingerprint(directory)).toEqual(before);
  }
});

/** Creates a directory with two snapshots and a partial copy. */
async function createSampleDirectory(): Promise<string> {
  const directory = createTempDirectory();
  const store = await openStore(nodeFileSystem, directory, options);
  for (const [slot, length] of [
    [3, 700],
    [8, 5_000],
  ] as const) {
    const writer = await store.create(descriptorOf(slot));
    await writer.write(sampleBytes(length));
    await writer.commit();
  }
  const copy = await store.copy(sampleMeta(12, 4_000));
  await copy.write(sampleBytes(4_000).slice(0, 2_222));
  await copy.suspend();
  await store.close();
  return directory;
}

const fileOf = (directory: string, slot: number): string =>
  path.join(directory, `${String(slot).padStart(16, '0')}.snapshot`);

function flipBit(file: string, offset: number): void {
  const bytes = fs.readFileSync(file);
  bytes[offset] = (bytes.at(offset) as number) ^ 1;
  fs.writeFileSync(file, bytes);
}

describe('an intact directory', () => {
  test('lists the metadata of each snapshot, newest first', async () => {
    const directory = expectUnchanged(await createSampleDirectory());
    const report = await inspectSnapshots(directory);
    expect(report).toMatchObject({ directory, damage: [], damageCount: 0, quarantined: undefined });
    expect(report.snapshots.map(({ meta }) => meta)).toEqual([
      sampleMeta(8, 5_000),
      sampleMeta(3, 700),
    ]);
    expect(report.snapshots[0]).toMatchObject({ group: 'kit', chunkBytes: 512 });
    expect(report.snapshots[0]?.verified).toBeUndefined();
    const { digest } = sampleMeta(12, 4_000);
    expect(report.copies).toMatchObject([{ slot: 12, digest, bytes: undefined }]);
  });

  test('is verified on request, including the resume offset of a partial copy', async () => {
    const report = await inspectSnapshots(expectUnchanged(await createSampleDirectory()), {
      verify: true,
    });
    expect(report.snapshots.map(({ verified }) => verified)).toEqual([true, true]);
    expect(report.copies).toMatchObject([{ bytes: 4 * 512 }]);
  });

  test('may be empty', async () => {
    const report = await inspectSnapshots(expectUnchanged(createTempDirectory()));
    expect(report).toMatchObject({ snapshots: [], copies: [], drafts: [], damage: [] });
  });

  test('may belong to an open store that has no snapshots yet', async () => {
    const directory = createTempDirectory();
    const store = await openStore(nodeFileSystem, directory, options);
    const usedBy = `process ${process.pid}`;
    expect(await inspectSnapshots(directory)).toMatchObject({ usedBy, snapshots: [], damage: [] });
    await store.close();
    expect(await inspectSnapshots(expectUnchanged(directory))).toMatchObject({ usedBy: undefined });
  });

  test('can be inspected during a save', async () => {
    const directory = await createSampleDirectory();
    const store = await openStore(nodeFileSystem, directory, options);
    const writer = await store.create(descriptorOf(20));
    await writer.write(sampleBytes(3_000));
    // The writer flushes a batch of four full chunks in the background, and buffers the rest.
    const draft = path.join(directory, 'draft-1');
    await expect.poll(() => fs.statSync(draft).size).toBe(4_096 + 4 * 520);
    const report = await inspectSnapshots(expectUnchanged(directory), { verify: true });
    expect(report).toMatchObject({ drafts: [{}], damage: [] });
    expect(report.snapshots).toHaveLength(2);
    expect(fingerprint(directory)).toEqual(watched.pop()?.before);
    await store.close();
  });

  test('can be inspected with read-only permissions', async ({ onTestFinished }) => {
    const directory = await createSampleDirectory();
    for (const name of fs.readdirSync(directory)) fs.chmodSync(path.join(directory, name), 0o400);
    fs.chmodSync(directory, 0o500);
    onTestFinished(() => fs.chmodSync(directory, 0o700));
    const report = await inspectSnapshots(expectUnchanged(directory), { verify: true });
    expect(report.snapshots).toHaveLength(2);
  });
});

describe('corruption', () => {
  test('in the content is found by verify, with the offset of each chunk', async () => {
    const directory = await createSampleDirectory();
    const file = fileOf(directory, 8);
    const chunkOffsets = [1, 4].map((chunk) => 4_096 + chunk * 520);
    for (const chunkOffset of chunkOffsets) flipBit(file, chunkOffset + 100);
    expectUnchanged(directory);
    expect((await inspectSnapshots(directory)).damage).toEqual([]);
    const report = await inspectSnapshots(directory, { verify: true });
    expect(report.damage).toEqual([
      { file, offset: chunkOffsets[0], problem: 'chunk 1 fails its checksum' },
      { file, offset: chunkOffsets[1], problem: 'chunk 4 fails its checksum' },
    ]);
    expect(report.snapshots.map(({ verified }) => verified)).toEqual([false, true]);
  });

  test('of any byte is detected', async () => {
    const directory = await createSampleDirectory();
    const file = fileOf(directory, 3);
    const before = fs.readFileSync(file);
    const stride = process.env['RSL_LONG'] === '1' ? 1 : 5;
    for (
      let offset = 0;
      offset < before.length;
      offset += offset < 600 || offset > 4_000 ? stride : 97
    ) {
      flipBit(file, offset);
      const report = await inspectSnapshots(expectUnchanged(directory), { verify: true });
      expect(report.damageCount, `byte ${offset}`).toBeGreaterThan(0);
      expect(fingerprint(directory)).toEqual(watched.pop()?.before);
      fs.writeFileSync(file, before);
    }
  });

  test('includes a file that is truncated, misnamed or from another group', async () => {
    const directory = await createSampleDirectory();
    fs.copyFileSync(fileOf(directory, 8), fileOf(directory, 9));
    fs.truncateSync(fileOf(directory, 8), 5_000);
    const other = createTempDirectory();
    const store = await openStore(nodeFileSystem, other, options, 'another');
    await (await store.create(descriptorOf(2))).commit();
    await store.close();
    fs.copyFileSync(fileOf(other, 2), fileOf(directory, 2));
    const { damage } = await inspectSnapshots(expectUnchanged(directory));
    expect(
      damage.map(({ file, problem }) => `${Number.parseInt(path.basename(file))} ${problem}`),
    ).toEqual([
      '9 the snapshot of slot 8 has the wrong file name',
      '8 invalid snapshot footer',
      '2 belongs to group "another", not "kit"',
    ]);
  });

  test('in a quarantined file is shown, but not counted as damage', async () => {
    const directory = await createSampleDirectory();
    flipBit(fileOf(directory, 8), 4_200);
    const store = await openStore(nodeFileSystem, directory, options);
    await store.quarantine(sampleMeta(8, 5_000));
    await store.close();
    const report = await inspectSnapshots(expectUnchanged(directory), { verify: true });
    expect(report).toMatchObject({
      damage: [],
      quarantined: { verified: false, meta: { slot: 8 } },
    });
    expect(report.snapshots).toHaveLength(1);
  });
});

describe('a path that is not a snapshot directory', () => {
  test.each(['', 'nowhere', 'a file'])('is rejected: %s', async (name) => {
    const directory = createTempDirectory();
    fs.writeFileSync(path.join(directory, 'a file'), '');
    await expect(
      inspectSnapshots(path.join(expectUnchanged(directory), name)),
    ).rejects.toMatchObject({
      code: 'RSL_INVALID_OPTION',
    });
  });

  test('is rejected if it is a log with a temporary file', async () => {
    const directory = createTempDirectory();
    for (const name of ['0000000001.log', 'draft-2'])
      fs.writeFileSync(path.join(directory, name), '');
    await expect(inspectSnapshots(directory)).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
  });
});
