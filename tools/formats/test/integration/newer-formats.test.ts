/** Data in a newer format is refused, and never taken for damage. */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { startReplica } from '@rsl/core';
import { createOpenContext, type Value } from '@rsl/core/protocol';
import * as images from '@rsl/core/src/application/image.ts';
import { sealBatch } from '@rsl/core/src/codec/batch.ts';
import { sealValue } from '@rsl/core/src/codec/checksum.ts';
import type { GroupSettings } from '@rsl/core/src/codec/group-settings.ts';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { encodeControl } from '@rsl/core/src/sessions/control.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { keepReleases } from '@rsl/releases';
import { fileLog, lockLog } from '@rsl/log-file';
import { inspectLog, openDecidedLog, openSurvivorLog } from '@rsl/log-file/inspect';
import * as node from '@rsl/node';
import { fileSnapshots, snapshots as createSnapshots } from '@rsl/snapshot';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { replay } from '@rsl/snapshot/offline';
import { streamContent } from '@rsl/snapshot/src/stream-content.ts';
import { tcp } from '@rsl/transport-tcp';
import { describe, expect, test } from 'vitest';
import { fileLogOptions, hostGroups, itemsOptions } from '../../node-fixtures.ts';
import { startArgs } from '../../server-fixtures.ts';
import { valuesMachine as machine } from '../../values.ts';
import * as newer from '../newer-data.ts';
import { copyFixture, freeAddress, valuesOptions } from '../open-fixtures.ts';

const { copyAfterCrash, editFile, expectRefusals, filesIn, fingerprintOf, raiseInSnapshot } = newer;
const log = { ...fileLogOptions, moved: true };
const common = { id: 1, log, logger: node.silentLogger };
const context = createOpenContext({ group: 'default', self: 1, logger: node.silentLogger });

async function start(dataDir: string): Promise<void> {
  const members = { 1: await freeAddress() };
  await (await node.startNode({ ...valuesOptions().options, ...common, members, dataDir })).close();
}

const refusal = (text: string) => ({
  code: 'RSL_INCOMPATIBLE',
  message: expect.stringContaining(text),
});
const copyData = () => join(copyFixture(newer.newestVersion, 'node-file'), 'data');
/** Omits the store's lock. */
const snapshotsOf = (dataDir: string) =>
  fingerprintOf(dataDir).filter((line) => /^snapshots\/(?!lock)/.test(line));

function raiseInJson(file: string): void {
  const fields = { format: 2, 'a new field': true };
  const text = JSON.stringify({ ...fields, checksum: crc32(JSON.stringify(fields)) });
  fs.writeFileSync(file, `${text}\n`);
}

const raiseInSegment = (directory: string, index: number): void =>
  editFile(filesIn(directory, '.log').at(index) as string, (bytes) => {
    bytes.writeUInt32LE(2, 8);
    bytes.writeUInt32LE(crc32(bytes.subarray(8, 4_096)), 4);
  });

describe.each<readonly [string, (directory: string) => void]>([
  ['identity file', (directory) => raiseInJson(join(directory, 'identity'))],
  ['oldest segment', (directory) => raiseInSegment(directory, 0)],
  ['newest segment', (directory) => raiseInSegment(directory, -1)],
])('a newer %s', (_, raise) => {
  test('is refused by a node and by the offline tools', async () => {
    const { dataDir, folder } = await copyAfterCrash('node-file');
    const directory = join(dataDir, 'log');
    raise(directory);
    await expectRefusals(folder, 'log format', {
      start: () => start(dataDir),
      inspect: () => inspectLog(directory),
      lock: () => lockLog(directory),
      recover: () => openSurvivorLog(directory),
    });
  });

  test('is refused by a host', async () => {
    const { dataDir, folder } = await copyAfterCrash('host');
    raise(join(dataDir, 'log'));
    fs.mkdirSync(join(dataDir, 'groups/unfinished.restoring'));
    const members = { 1: await freeAddress() };
    await expectRefusals(folder, 'log format', {
      start: () => node.startHost({ ...common, members, dataDir }),
    });
  });
});

test('a flipped bit in the version of the identity file is corruption', async () => {
  const { dataDir } = await copyAfterCrash('node-file');
  editFile(join(dataDir, 'log/identity'), (bytes) => bytes.write('3', '{"format":'.length));
  await expect(start(dataDir)).rejects.toMatchObject({ code: 'RSL_LOG_CORRUPT' });
});

describe.each([
  ['version', 'snapshot format'],
  ['layout', 'layout'],
] as const)('a snapshot with a newer %s', (key, format) => {
  const newestIn = (directory: string) => filesIn(directory, '.snapshot').at(-1) as string;

  test('is refused by a node and by the offline tools', async () => {
    const { dataDir, folder } = await copyAfterCrash('node-file');
    const snapshots = join(dataDir, 'snapshots');
    raiseInSnapshot(newestIn(snapshots), key);
    const decided = await openDecidedLog(join(dataDir, 'log'));
    const to = { dataDir: join(folder, 'restored') };
    await expectRefusals(folder, format, {
      start: () => start(dataDir),
      replay: () => replay({ log: decided, snapshots, stateMachine: machine.create() }),
      restoreDirectory: () => node.restoreBackup({ ...to, backup: snapshots }),
      restoreFile: () => node.restoreBackup({ ...to, backup: newestIn(snapshots) }),
      rewrite: () => node.rewriteSnapshot({ ...to, backup: snapshots, machine, edit() {} }),
      // Inspection does not interpret the content, so it can list any layout.
      ...(key === 'version' && { inspect: () => inspectSnapshots(snapshots) }),
    });
  });

  test('is refused by a replica that is assembled by hand', async () => {
    const dataDir = copyData();
    const snapshots = join(dataDir, 'snapshots');
    raiseInSnapshot(newestIn(snapshots), key);
    const startByHand = async () =>
      startReplica({
        group: 'default',
        self: 1,
        stateMachine: (await keepReleases(machine, { dataDir })).create(),
        logger: node.silentLogger,
        log: fileLog(join(dataDir, 'log'), log),
        transport: tcp({ listen: await freeAddress() }),
        snapshots: createSnapshots({ store: fileSnapshots(snapshots) }),
      });
    const before = snapshotsOf(dataDir);
    await expect(startByHand()).rejects.toMatchObject(refusal(`${format} version 2`));
    // The repair of a damaged log asks which slots a snapshot covers.
    editFile(filesIn(dataDir, '.log')[0] as string, (bytes) => bytes.fill(0xff, 4_096, 4_200));
    await expect(startByHand()).rejects.toMatchObject(refusal(`${format} version 2`));
    expect(snapshotsOf(dataDir)).toEqual(before);
  });

  test("is refused by a host's node, which leaves the other groups alone", async () => {
    const { dataDir } = await copyAfterCrash('host');
    const host = await node.startHost({ ...common, members: { 1: await freeAddress() }, dataDir });
    try {
      const group = hostGroups.items;
      raiseInSnapshot(newestIn(host.directoryOf(group)), key);
      await expectRefusals(host.directoryOf(group), format, {
        start: () => host.startNode({ ...itemsOptions, group }),
      });
      await host.startNode({ ...valuesOptions().options, group: hostGroups.values });
    } finally {
      await host.close();
    }
  });
});

test('a newer address.json is refused', async () => {
  const { dataDir, folder } = await copyAfterCrash('node-file');
  raiseInJson(join(dataDir, 'address.json'));
  await expectRefusals(folder, 'format', {
    start: () => start(dataDir),
  });
});

test('a newer copy of a release is refused', async () => {
  const { dataDir, folder } = await copyAfterCrash('node-file');
  raiseInJson(filesIn(join(dataDir, 'releases'), '.json')[0] as string);
  await expectRefusals(folder, 'format', {
    start: () => start(dataDir),
    withReleases: () => node.withReleases(machine, dataDir),
  });
});

test('rsl-server reports a newer snapshot, and recovers no older state in its place', async () => {
  const { dataDir, folder } = await copyAfterCrash('server-file');
  raiseInSnapshot(filesIn(dataDir, '.snapshot').at(-1) as string, 'version');
  const before = fingerprintOf(folder);
  const recover = ['recover', '--data', dataDir, '--to', join(folder, 'new')];
  for (const args of [startArgs(dataDir, await freeAddress(), 'file'), recover]) {
    const command = new ServerProcess(...args);
    const output = (await command.waitForStderr()) + command.output;
    expect(output).toMatch(newer.refusalText('snapshot format'));
    expect(await command.exitCode).toBe(1);
  }
  expect(fingerprintOf(folder)).toEqual(before);
});

/** These files have known formats, so a start may tidy up the log before it reads their content. */
describe('newer content in known files', () => {
  const changes: readonly (readonly [string, Partial<GroupSettings>])[] = [
    ['protocol version 3', { protocolVersion: 3 }],
    // A restored backup has no release.
    ['application version 3', { applicationVersion: 3, release: undefined }],
  ];

  test.each(changes)('a snapshot of %s stops the start, and is kept', async (text, change) => {
    const dataDir = copyData();
    const directory = dirname(filesIn(dataDir, '.snapshot')[0] as string);
    const store = await fileSnapshots(directory).open(context);
    for (const meta of await store.list()) {
      const image = new images.ImageReader(streamContent(await store.open(meta)));
      const header = await image.readHeader();
      const writer = await store.create(meta);
      const settings = { ...header.settings, ...change };
      await writer.write(images.encodeImageHeader({ ...header, settings }));
      await writer.write(Buffer.from('a state in a new format'));
      await writer.commit();
    }
    await store.close();
    const before = snapshotsOf(dataDir);
    await expect(start(dataDir)).rejects.toMatchObject(refusal(text));
    expect(snapshotsOf(dataDir)).toEqual(before);
  });

  const ballot = { configuration: 9, round: 1, proposer: 1 };
  const control = { origin: 0, runId: 1, firstSequence: 1, isControl: true };
  const raiseProtocol = encodeControl({
    kind: 'settings',
    settings: {
      protocolVersion: 3,
      applicationVersion: 2,
      payloadBytesMax: 2 ** 20,
      memoryBytesMax: 2 ** 30,
    },
  });

  test.each<readonly [string, Value]>([
    ['batch format version 3', sealValue(Uint8Array.of(1, 3))],
    ['protocol version 3', sealBatch(1, ballot, [encodeSubBatch(control, [raiseProtocol])])],
  ])('a slot of %s stops the start, and is kept', async (text, value) => {
    const dataDir = copyData();
    const directory = join(dataDir, 'log');
    const store = await fileLog(directory, log).open(context);
    let count = 0;
    const { lastSlot } = await store.recover((record) => {
      if (record.kind === 'start') count = record.count;
    });
    const slot = lastSlot + 1;
    // A later version has executed the slot, and was then stopped.
    const stop = { kind: 'start', count, nonce: 1, limit: { slot, isPaused: true } } as const;
    const records = [{ kind: 'decided', slot, value } as const, stop];
    store.append([...records, { kind: 'decided-through', slot }], () => {});
    await store.close();
    const before = snapshotsOf(dataDir);
    await expect(start(dataDir)).rejects.toMatchObject(refusal(text));
    expect(snapshotsOf(dataDir)).toEqual(before);
    expect(await inspectLog(directory)).toMatchObject({ stores: [{ lastSlot: slot }], damage: [] });
  });
});
