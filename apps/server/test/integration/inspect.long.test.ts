/** `rsl-server inspect`: its text and JSON output, and its exit codes. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { crc32 } from 'node:zlib';
import { defaultLimits, type Factory, type Membership, silentLogger } from '@rsl/core';
import type { LogRecord, LogStore, OpenContext } from '@rsl/core/protocol';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { fileLog, sharedFileLog } from '@rsl/log-file';
import { fileSnapshots } from '@rsl/snapshot';
import { createSnapshot } from '@rsl/snapshot/offline';
import { formatFailure } from 'rsl/internal';
import { exitCodeOf } from 'rsl/src/common/failure.ts';
import { type InspectLogOptions, printLog } from 'rsl/src/inspect/inspect-log.ts';
import { printSnapshots } from 'rsl/src/inspect/inspect-snapshots.ts';
import { TextWriter } from 'rsl/src/inspect/text-writer.ts';
import { afterAll, describe, expect, test } from 'vitest';
import { createProgram } from '../../src/cli/program.ts';
import { KeyValueMachine } from '../../src/key-value-machine.ts';
import { Entry } from '../../src/state/entry.ts';

const directories: string[] = [];

afterAll(() => {
  for (const directory of directories) fs.rmSync(directory, { recursive: true, force: true });
});

function temporaryDirectory(): string {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'rsl-inspect-'));
  directories.push(directory);
  return directory;
}

const contextOf = (group: string): OpenContext => ({
  group,
  self: 1,
  limits: defaultLimits,
  clock: {
    nowMs: () => performance.now(),
    wallMs: () => Date.now(),
    everyMs: () => () => undefined,
    defer: (run) => void setImmediate(run),
  },
  random: { nextInt: (limit) => Math.floor(Math.random() * limit) },
  logger: silentLogger,
});

const membership: Membership = {
  group: 'feedfacefeedface',
  number: 1,
  firstSlot: 1,
  members: [{ id: 1, store: '0123456789abcdef', role: 'voter', addresses: { tcp: 'a:1' } }],
  previous: [],
};

function vote(slot: number, bytes: Uint8Array): LogRecord {
  const ballot = { configuration: 1, round: 2, proposer: 3 };
  return { kind: 'vote', slot, vote: { ballot, value: { bytes, checksum: crc32(bytes) } } };
}

async function appendRecords(
  port: Factory<LogStore>,
  group: string,
  records: readonly LogRecord[],
  beforeClose?: () => Promise<void>,
) {
  const log = await port.open(contextOf(group));
  await log.recover(() => undefined);
  await new Promise<void>((resolve, reject) => {
    log.append(records, (error) => (error === undefined ? resolve() : reject(error)));
  });
  await beforeClose?.();
  await log.close();
}

const smallSegments = { segmentBytes: 64 * 1024 };
const texts = ['one', 'two\n', 'three'];
const values = texts.map((text) => Buffer.from(text));

async function createLog(): Promise<string> {
  const directory = temporaryDirectory();
  const records: LogRecord[] = [
    { kind: 'start', count: 1, nonce: 9 },
    { kind: 'configuration', membership },
    ...values.map((bytes, i) => vote(i + 1, bytes)),
    { kind: 'decided-through', slot: 2 },
  ];
  // The log prepares its spare file in the background, and closing it cancels that.
  const waitForSpare = (): Promise<void> =>
    expect.poll(() => fs.readdirSync(directory)).toContainEqual(expect.stringMatching(/^spare-/));
  await appendRecords(fileLog(directory, smallSegments), 'g', records, waitForSpare);
  return directory;
}

/** Collects text, with a tiny buffer and asynchronous writes to cause backpressure. */
class SlowWritable extends Writable {
  text = '';

  constructor() {
    super({ highWaterMark: 16 });
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: () => void): void {
    this.text += chunk.toString();
    setImmediate(done);
  }
}

const crcOf = (i: number): string =>
  crc32(texts[i] as string)
    .toString(16)
    .padStart(8, '0');

const defaultOptions = { json: false, from: 0, to: Number.MAX_SAFE_INTEGER, values: false };

/** Returns everything that `print` writes. */
async function captureOutput(print: (output: TextWriter) => Promise<unknown>): Promise<string> {
  const stream = new SlowWritable();
  const output = new TextWriter(stream);
  await print(output);
  await output.flush();
  stream.end();
  await finished(stream);
  return stream.text.trimEnd();
}

async function inspectLogLines(directory: string, options: Partial<InspectLogOptions> = {}) {
  const text = await captureOutput((output) =>
    printLog({ ...defaultOptions, directory, ...options }, output),
  );
  return text.split('\n');
}

describe('inspect log as text', () => {
  test('prints one line per record, followed by a summary', async () => {
    const directory = await createLog();
    const lines = (await inspectLogLines(directory)).map((line) =>
      line.replace(/:\d+ {2}/, ':N  '),
    );
    expect(lines.slice(0, 6)).toEqual([
      '0000000001.log:N  "g"  start count 1, nonce 9',
      '0000000001.log:N  "g"  configuration 1 from slot 1: ' +
        'replica 1 (voter), store 0123456789abcdef tcp "a:1"',
      `0000000001.log:N  "g"  vote, slot 1, ballot 1.2.3, 3 bytes, CRC ${crcOf(0)}`,
      `0000000001.log:N  "g"  vote, slot 2, ballot 1.2.3, 4 bytes, CRC ${crcOf(1)}`,
      `0000000001.log:N  "g"  vote, slot 3, ballot 1.2.3, 5 bytes, CRC ${crcOf(2)}`,
      '0000000001.log:N  "g"  decided through slot 2',
    ]);
    expect(lines.slice(6)).toEqual([
      '',
      expect.stringMatching(/: group "g", replica 1, store [0-9a-f]{16}, format 1$/),
      '',
      expect.stringMatching(/^0000000001\.log {2}\d+ of 65536 bytes used, atomic appends: \d$/),
      expect.stringMatching(/^spare files: 1, 65536 bytes$/),
      expect.stringMatching(/^ends at byte \d+ of 0000000001\.log$/),
      '',
      expect.stringMatching(/^group "g", replica 1, store [0-9a-f]{16}$/),
      '  slots 1 … 3, decided through 2',
      '  stored records: votes 3, decided values 0',
      '  promise 1.2.3',
      '  configuration 1 from slot 1: replica 1 (voter), store 0123456789abcdef tcp "a:1"',
      '  start count 1, nonce 9',
      expect.stringMatching(/^ {2}position \d+$/),
      '',
      'damage: none',
    ]);
  });

  test('prints values on request, escaping unprintable bytes', async () => {
    const lines = await inspectLogLines(await createLog(), { values: true, from: 2, to: 2 });
    const voteLines = lines.filter((line) => /vote[, ]/.test(line));
    expect(voteLines).toHaveLength(1);
    expect(voteLines[0]).toMatch(/vote, slot 2, .*: two\\x0a$/);
  });

  test('prints a multi-megabyte value in full', async () => {
    const directory = temporaryDirectory();
    const bytes = new Uint8Array(3_000_000).map((_, i) => 97 + (i % 26));
    const options = { ...smallSegments, segmentBytes: 4 * 1024 * 1024 };
    await appendRecords(fileLog(directory, options), 'g', [vote(1, bytes)]);
    const [line = ''] = await inspectLogLines(directory, { values: true });
    expect(line.endsWith(Buffer.from(bytes).toString())).toBe(true);
    const [json = ''] = await inspectLogLines(directory, { values: true, json: true });
    const { value } = JSON.parse(json) as { value: string };
    expect(Buffer.from(value, 'base64').equals(bytes)).toBe(true);
  });
});

describe('inspect log as JSON', () => {
  test('prints one object per line, with the summary last', async () => {
    const directory = await createLog();
    const lines = await inspectLogLines(directory, { json: true, values: true, from: 1, to: 2 });
    const objects = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(objects.map(({ kind }) => kind)).toEqual([
      'start',
      'configuration',
      'vote',
      'vote',
      'decided-through',
      'log',
    ]);
    expect(objects[2]).toMatchObject({
      file: '0000000001.log',
      group: 'g',
      slot: 1,
      ballot: { configuration: 1, round: 2, proposer: 3 },
      bytes: 3,
      checksum: crc32('one'),
      lost: false,
      value: Buffer.from('one').toString('base64'),
    });
    expect(objects.at(-1)).toMatchObject({
      directory,
      identity: { group: 'g', replica: 1 },
      stores: [{ group: 'g', lastSlot: 3, decidedThrough: 2 }],
      damage: [],
      damageCount: 0,
    });
  });

  test('prints only the requested group of a shared log', async () => {
    const directory = temporaryDirectory();
    for (const group of ['a', 'b']) {
      const shared = sharedFileLog(directory, smallSegments);
      await appendRecords(shared.group(), group, [vote(7, Buffer.from(group))]);
    }
    const options = { json: true, values: true };
    const allLines = await inspectLogLines(directory, options);
    expect(allLines.filter((line) => line.includes('"vote"'))).toHaveLength(2);
    const lines = await inspectLogLines(directory, { ...options, group: 'b' });
    const objects = lines.map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(objects.slice(0, -1).map(({ group }) => group)).toEqual(['b', 'b']);
    expect(objects.at(-1)).toMatchObject({ isShared: true, stores: [{ group: 'b' }] });
    await expect(inspectLogLines(directory, { group: 'c' })).rejects.toMatchObject({
      code: 'RSL_INVALID_OPTION',
      message: expect.stringContaining('its groups are "a", "b"'),
    });
  });
});

/** Writes the snapshot of a server, with `count` keys of a kilobyte. */
async function createServerSnapshot(count: number): Promise<string> {
  const machine = new KeyValueMachine(0);
  for (let i = 0; i < count; i++)
    machine.keyspace.restore(new Entry(`key ${i}`, 'x'.repeat(1000), 0), 0);
  const to = temporaryDirectory();
  await createSnapshot({ to, group: 'g', data: machine.save(machine.version) });
  return to;
}

/** Writes a snapshot of a layout that only a later version could load. */
async function createSnapshots(): Promise<string> {
  const directory = temporaryDirectory();
  const snapshots = await fileSnapshots(directory).open(contextOf('g'));
  const writer = await snapshots.create({ slot: 42, membership, layout: 3 });
  await writer.write(Buffer.from('some state'));
  await writer.commit();
  await snapshots.close();
  return directory;
}

describe('inspect snapshots', () => {
  test('prints a text report', async () => {
    const directory = await createSnapshots();
    const options = { directory, json: false, verify: false };
    const text = await captureOutput((output) => printSnapshots(options, output));
    expect(text.split('\n')).toEqual([
      `${directory}: committed snapshots: 1`,
      '0000000000000042.snapshot  group "g", slot 42, 10 bytes, not verified',
      expect.stringMatching(/^ {2}SHA-256 [0-9a-f]{64}$/),
      expect.stringMatching(/^ {2}layout 3, chunks of 1048576 bytes, \d+ bytes in the file$/),
      '  configuration 1 from slot 1: replica 1 (voter), store 0123456789abcdef tcp "a:1"',
      '',
      'damage: none',
    ]);
  });

  test('prints the JSON report as a single object', async () => {
    const directory = await createSnapshots();
    const options = { directory, json: true, verify: false };
    const text = await captureOutput((output) => printSnapshots(options, output));
    expect(JSON.parse(text)).toMatchObject({
      kind: 'snapshots',
      snapshots: [{ group: 'g', meta: { slot: 42, layout: 3, bytes: 10, membership } }],
      damageCount: 0,
    });
  });
});

describe('rsl-server inspect', () => {
  /** Runs `rsl-server inspect` to completion. */
  async function run(...args: readonly string[]) {
    const inspect = new ServerProcess('inspect', ...args);
    const exitCode = await inspect.exitCode;
    return { exitCode, output: inspect.output, stderr: await inspect.waitForStderr() };
  }

  test('a backup that is larger than the heap is verified and restored', async () => {
    const backup = await createServerSnapshot(200_000);
    const smallHeap = ['env', 'NODE_OPTIONS=--max-old-space-size=96'];
    for (const args of [
      ['inspect', 'snapshots', backup, '--verify'],
      ['restore', backup, '--data', temporaryDirectory()],
    ]) {
      const tool = new ServerProcess(smallHeap, ...args);
      expect(await tool.exitCode, await tool.waitForStderr()).toBe(0);
    }
  });

  test('exits with 0 if intact, 1 if damaged, and 2 for invalid arguments', async () => {
    const log = await createLog();
    const intact = await run('log', log, '--json');
    expect(intact.exitCode).toBe(0);
    expect(JSON.parse(intact.output.trimEnd().split('\n').at(-1) ?? '')).toMatchObject({
      kind: 'log',
    });
    const file = path.join(log, '0000000001.log');
    const bytes = fs.readFileSync(file);
    bytes[bytes.indexOf('three')] = 1;
    fs.writeFileSync(file, bytes);
    const damaged = await run('log', log);
    expect(damaged.exitCode).toBe(1);
    expect(damaged.output).toContain('the value of slot 3 fails its checksum');
    expect(await run('snapshots', await createServerSnapshot(1), '--verify')).toMatchObject({
      exitCode: 0,
      output: expect.stringContaining(' bytes, verified'),
    });
    expect(await run('snapshots', await createSnapshots(), '--verify')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('has layout version 3'),
    });
    for (const args of [['log', path.join(log, 'nowhere')], ['snapshots', log], ['log'], []]) {
      const result = await run(...args);
      expect(result.exitCode).toBe(2);
      expect(result.stderr).toMatch(/^rsl-server: RSL_INVALID_OPTION: [^\n]+\n$/);
    }
  });

  test('inspects the log of a running server, with a warning', async () => {
    const data = temporaryDirectory();
    const members = `1=127.0.0.1:${await freePort()}`;
    const args = ['--client', '127.0.0.1:0', '--data', data];
    const server = new ServerProcess('start', '--id', '1', '--members', members, ...args);
    await server.createGroup();
    await server.waitForEvent('leading');
    const { exitCode, output } = await run('log', path.join(data, 'log'));
    expect(exitCode).toBe(0);
    expect(output).toMatch(/^in use by process \d+: the files may have changed/m);
    expect(output).toContain('configuration 1 from slot 1: replica 1 (voter)');
    server.signal('SIGTERM');
    expect(await server.exitCode).toBe(0);
  });

  test.each([
    [['log', 'x', '--from', '-1'], 'Expected an integer from 0 to 9007199254740991 (a slot).'],
    [['log', 'x', '--from', '3', '--to', '2'], '--from must not exceed --to.'],
    [['log', 'x', 'y'], 'too many arguments'],
    [['snapshots'], "missing required argument 'directory'"],
    [['nothing'], "unknown command 'nothing'"],
  ])('rejects %j with exit code 2', async (args, message) => {
    const unreachable = async () => expect.unreachable();
    const actions = {
      start: unreachable,
      join: unreachable,
    };
    const parsing = createProgram(actions).parseAsync(['inspect', ...args], { from: 'user' });
    const error: unknown = await parsing.catch((cause: unknown) => cause);
    expect(exitCodeOf(error)).toBe(2);
    expect(formatFailure(error)).toContain(message);
  });
});
