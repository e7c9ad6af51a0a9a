/** Compares the simulated file system with the real one, and tests what a power loss keeps. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { SeededRandom } from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';
import { mountPoint } from '../../../src/system/disk.ts';
import { createHosts } from '../../system/fixture.ts';

const { O_CREAT, O_DSYNC, O_EXCL, O_RDONLY, O_RDWR, O_WRONLY } = fs.constants;

/** Runs `calls` in a real and in a simulated directory, and expects the same result. */
async function expectSameAsReal(calls: (root: string) => unknown): Promise<void> {
  const root = fs.mkdtempSync(`${tmpdir()}/rsl-files-`);
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const real = await calls(root);
  expect(await createHosts().run(() => calls(mountPoint))).toEqual(real);
}

const codeOf = (error: unknown): unknown => (error as { code?: string }).code ?? error;

/** Makes random calls, and returns a line for each with its result or its error code. */
function makeRandomCalls(root: string, random: SeededRandom): string[] {
  const open: number[] = [];
  const name = (): string => random.pick(['a', 'a', 'b', 'b', 'd', 'e', 'd/a', 'd/b', 'd/e/a']);
  const length = (): number => random.nextInt(random.pick([10, 600, 9_000]));
  const position = (): number | null => (random.chance(30) ? null : length());
  const content = (): Buffer => Buffer.alloc(length(), random.nextInt(3));
  const describe = (stats: fs.Stats): unknown =>
    stats.isFile() ? [stats.size, stats.nlink] : stats.isDirectory();
  const flags = ['r', 'r+', 'w', 'wx', 'w+', 'wx+', O_RDONLY, O_WRONLY, O_RDWR | O_CREAT | O_EXCL];
  const pathCalls: Record<string, (path: string, other: string) => unknown> = {
    open: (path) => open.push(fs.openSync(path, random.pick(flags))),
    stat: (path) => describe(fs.statSync(path)),
    exists: (path) => fs.existsSync(path),
    access: (path) => fs.accessSync(path),
    mkdir: (path) => void fs.mkdirSync(path, { recursive: random.chance(50) }),
    readdir: (path) => fs.readdirSync(path).sort(),
    readFile: (path) => fs.readFileSync(path, 'hex'),
    writeFile: (path) => fs.writeFileSync(path, content(), { flag: random.pick(['w', 'wx']) }),
    rename: (path, other) => fs.renameSync(path, other),
    link: (path, other) => fs.linkSync(path, other),
    unlink: (path) => fs.unlinkSync(path),
    rm: (path) => fs.existsSync(path) && fs.rmSync(path, { recursive: true }),
  };
  const descriptorCalls: Record<string, (fd: number) => unknown> = {
    write(fd) {
      const bytes = Buffer.concat([content(), Buffer.of(7)]);
      return fs.writeSync(fd, bytes, 0, bytes.length, position());
    },
    read(fd) {
      const into = Buffer.alloc(1 + length(), 0xff);
      return [fs.readSync(fd, into, 0, into.length, position()), into.toString('hex')];
    },
    ftruncate: (fd) => fs.ftruncateSync(fd, length()),
    fstat: (fd) => describe(fs.fstatSync(fd)),
    close: (fd) => fs.closeSync(open.splice(open.indexOf(fd), 1)[0] as number),
  };
  const lines = Array.from({ length: 300 }, () => {
    const usesDescriptor = open.length > 0 && random.chance(50);
    const call = random.pick(Object.keys(usesDescriptor ? descriptorCalls : pathCalls));
    const [path, other] = [name(), name()];
    try {
      const result = usesDescriptor
        ? descriptorCalls[call]?.(random.pick(open))
        : pathCalls[call]?.(`${root}/${path}`, `${root}/${other}`);
      return `${call} ${path} ${other}: ${JSON.stringify(result)}`;
    } catch (error) {
      return `${call} ${path} ${other}: ${String(codeOf(error))}`;
    }
  });
  for (const fd of open) fs.closeSync(fd);
  return lines;
}

test('random calls have the real results', async ({ skip }) => {
  skip(process.platform !== 'linux', 'the simulator has the error codes of Linux');
  for (let seed = 1; seed <= 30; seed += 1)
    await expectSameAsReal((root) => makeRandomCalls(root, new SeededRandom(seed)));
});

test('a file handle behaves like a real one', () =>
  expectSameAsReal(async (root) => {
    const file = await fs.promises.open(`${root}/a`, 'wx+');
    const { bytesWritten } = await file.write(Buffer.from('abcdef'), 1, 4, 2);
    await file.truncate(5);
    await file.sync();
    await fs.promises.unlink(`${root}/a`);
    const parts = [Buffer.alloc(3, 1), Buffer.alloc(3, 1)];
    const { bytesRead } = await file.readv(parts, 1);
    const { nlink, size } = await file.stat();
    const lastRead = file.read(Buffer.alloc(4), 0, 4, 3);
    await file.close();
    const afterClose = await file.stat().catch(codeOf);
    const missing = await fs.promises.open(`${root}/a`).catch(codeOf);
    const { buffer } = await lastRead;
    return { bytesWritten, parts, bytesRead, nlink, size, buffer, afterClose, missing };
  }));

const file = `${mountPoint}/file`;
const sectorBytes = 512;

function sync(path: string): void {
  const fd = fs.openSync(path, 'r');
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}

/** Returns every result of `observe` that a power loss after `prepare` leads to, sorted. */
async function outcomesOfPowerLoss(prepare: () => void, observe: () => string): Promise<string[]> {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= 200; seed += 1) {
    const { host, run } = createHosts(seed);
    await run(prepare);
    host.losePower();
    const outcome = await run(observe);
    // Whatever has survived one power loss is durable.
    host.losePower();
    expect(await run(observe)).toBe(outcome);
    outcomes.add(outcome);
  }
  return [...outcomes].sort();
}

/** Fills one sector with each of the characters. */
const sectorsOf = (text: string): Buffer =>
  Buffer.concat(text.split('').map((character) => Buffer.alloc(sectorBytes, character)));

/** The inverse of `sectorsOf`, with `_` for zeros. */
function readSectors(): string {
  const bytes = fs.readFileSync(file);
  const text = String.fromCharCode(...bytes.filter((_, i) => i % sectorBytes === 0));
  if (!bytes.equals(sectorsOf(text))) throw new Error('a sector is torn');
  return text.replaceAll('\0', '_');
}

function createDurably(text: string, flags = 0): number {
  fs.writeFileSync(file, sectorsOf(text), { flush: true });
  sync(mountPoint);
  return fs.openSync(file, O_RDWR | flags);
}

const writeSectors = (fd: number, text: string, firstSector: number): void =>
  void fs.writeSync(fd, sectorsOf(text), 0, text.length * sectorBytes, firstSector * sectorBytes);

test.each<[string, () => void, string[]]>([
  [
    'any subset of the sectors of an unsynced write, and all others',
    () => writeSectors(createDurably('aaaa'), 'bb', 1),
    ['aaaa', 'aaba', 'abaa', 'abba'],
  ],
  [
    'the length and the content of an unsynced append independently',
    () => writeSectors(createDurably('a'), 'b', 1),
    ['a', 'a_', 'ab'],
  ],
  [
    'a write that was synced, even if a later one is lost',
    () => {
      const fd = createDurably('aa');
      writeSectors(fd, 'bb', 0);
      fs.fdatasyncSync(fd);
      writeSectors(fd, 'c', 1);
    },
    ['bb', 'bc'],
  ],
  ['a write with O_DSYNC', () => writeSectors(createDurably('a', O_DSYNC), 'bb', 0), ['bb']],
  [
    'a write with O_DSYNC, but not always an earlier write elsewhere in the file',
    () => {
      writeSectors(createDurably('a'.repeat(9)), 'b', 0);
      writeSectors(fs.openSync(file, O_RDWR | O_DSYNC), 'c', 8);
    },
    ['aaaaaaaac', 'baaaaaaac'],
  ],
])('a power loss keeps %s', async (_, prepare, expected) => {
  expect(await outcomesOfPowerLoss(prepare, readSectors)).toEqual(expected);
});

const listFiles = (): string => fs.readdirSync(mountPoint).sort().join();

test('a new file may vanish until its directory is synced', async () => {
  const create = (): void => fs.writeFileSync(file, 'x', { flush: true });
  expect(await outcomesOfPowerLoss(create, listFiles)).toEqual(['', 'file']);
});

test('a rename is atomic, and may be undone until the directory is synced', async () => {
  const rename = (): void => {
    createDurably('a');
    fs.renameSync(file, `${mountPoint}/new`);
  };
  expect(await outcomesOfPowerLoss(rename, listFiles)).toEqual(['file', 'new']);
  const renameDurably = (): void => {
    rename();
    sync(mountPoint);
  };
  expect(await outcomesOfPowerLoss(renameDurably, listFiles)).toEqual(['new']);
});

test('a rename does not sync the content, and an unlink may be undone', async () => {
  const replace = (): void => {
    createDurably('a');
    fs.writeFileSync(`${file}.new`, sectorsOf('b'));
    fs.renameSync(`${file}.new`, file);
    sync(mountPoint);
  };
  expect(await outcomesOfPowerLoss(replace, readSectors)).toEqual(['', '_', 'b']);
  const unlink = (): void => {
    createDurably('a');
    fs.unlinkSync(file);
  };
  expect(await outcomesOfPowerLoss(unlink, listFiles)).toEqual(['', 'file']);
});

test('the death of a process loses nothing, and its later calls have no effect', async () => {
  const { finish, host, run } = createHosts();
  const process = host.spawn();
  const work = process.call(() => {
    fs.writeFileSync(file, 'unsynced');
    process.kill();
    fs.writeFileSync(file, 'too late');
  });
  await expect(finish(work)).rejects.toMatchObject({ code: 'EIO' });
  expect(await run(() => fs.readFileSync(file, 'utf8'))).toBe('unsynced');
});

test('a full disk cuts a write short, and frees a deleted file once it is closed', async () => {
  const { host, run } = createHosts();
  host.disk.capacityBytes = 8_192;
  await run(() => {
    const fd = fs.openSync(file, 'w');
    expect(fs.writeSync(fd, Buffer.alloc(10_000, 1))).toBe(8_192);
    expect(() => fs.writeSync(fd, Buffer.of(1))).toThrow('ENOSPC');
    fs.unlinkSync(file);
    expect(fs.statfsSync(mountPoint).bavail).toBe(0);
    fs.closeSync(fd);
    expect(fs.statfsSync(mountPoint).bavail).toBe(2);
  });
});
