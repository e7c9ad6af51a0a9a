/** Each directory and file that RSL opens is refused unchanged if it is foreign. */
import fs from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { sealBatch } from '@rsl/core/src/codec/batch.ts';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { append, createContext } from '@rsl/fixtures/log-file/records.ts';
import { fileLog } from '@rsl/log-file';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Start, Step } from '../foreign/steps.ts';
import { copy, expectDone, expectRefused, Workspace, write } from '../foreign/table.ts';

const workspace = new Workspace();
/** Holds the data of a stopped `node` and `host`, and their backups. They are different groups. */
const originals = workspace.newDirectory();
const backup = join(originals, 'node-backup');
const machineFile = fileURLToPath(new URL('../foreign/machine.ts', import.meta.url));
let address = '';

/** Each row starts nodes, so the long tables run in full only with RSL_LONG=1. */
const sample = <Row>(rows: Row[]): Row[] =>
  rows.filter((_, index) => process.env['RSL_LONG'] === '1' || index % 3 === 0);

const startOf = (kind: Start['kind'], dataDir: string, rest: Partial<Start> = {}): Start => ({
  kind,
  dataDir,
  address,
  ...rest,
});

beforeAll(async () => {
  address = `127.0.0.1:${await freePort()}`;
  for (const kind of ['node', 'host'] as const) {
    const backupTo = join(originals, `${kind}-backup`);
    await expectDone(startOf(kind, join(originals, kind), { backupTo }));
  }
});

/** Returns a new directory, and its subdirectory `data`, which is a copy of `original` if given. */
function prepare(original?: string): [directory: string, data: string] {
  const directory = workspace.newDirectory();
  if (original !== undefined) copy(join(originals, original), join(directory, 'data'));
  return [directory, join(directory, 'data')];
}

const replayOf = (data: string, ...rest: string[]) => [
  '--data',
  data,
  '--machine',
  machineFile,
  ...rest,
];
const snapshotName = (directory = backup): string =>
  fs.readdirSync(directory).find((name) => name.endsWith('.snapshot')) as string;

const steps = {
  node: (path) => startOf('node', path),
  host: (path) => startOf('host', path),
  restore: (path) => ['restore', backup, '--data', path],
  'restore on a host': (path) => ['restore', backup, '--data', path, '--on-host', '--group', 'new'],
  'replay --to': (path) => ['replay', ...replayOf(join(originals, 'node'), '--to', path)],
  'recover --to': (path) => ['recover', ...replayOf(prepare('node')[1], '--yes', '--to', path)],
  'certs init': (path) => ['certs', 'init', '--dir', path],
} satisfies Record<string, (path: string) => Step>;

describe("another program's file", () => {
  const moveAway = /was not written by RSL.*use a new directory, or move that file away/;
  const notEmpty = /is not empty; (use|specify) an empty directory/;
  test.each(
    sample<[keyof typeof steps, string, RegExp]>([
      ['node', 'log/postgresql.log', moveAway],
      ['node', 'log/0000000001.log', moveAway],
      ['node', 'log/identity', moveAway],
      ['node', 'log/draft-1', moveAway],
      ['node', 'log/spare-1', moveAway],
      ['node', 'log/end.0', moveAway],
      ['node', 'snapshots/draft-1', moveAway],
      ['node', 'snapshots/0000000000000001.snapshot', moveAway],
      ['node', 'releases/0123456789abcdef.json', moveAway],
      ['node', 'address.json', moveAway],
      ['host', 'log/0000000001.log', moveAway],
      ['host', 'groups/admins/users', moveAway],
      ['host', 'groups/admins.deleting/users', moveAway],
      ['host', 'groups/admins.restoring/users', moveAway],
      ['restore', 'notes', notEmpty],
      ['restore', 'snapshots/draft-1', notEmpty],
      ['restore on a host', 'groups/new.restoring/users', moveAway],
      ['replay --to', 'draft-1', notEmpty],
      ['recover --to', 'snapshots/draft-1', notEmpty],
      ['certs init', 'ca.key', /exists; use another --dir/],
    ]),
  )('%s refuses %s', async (name, file, error) => {
    const [directory, data] = prepare();
    write(data, file);
    await expectRefused(directory, steps[name](data), error);
    if (error === moveAway) fs.renameSync(join(data, file), join(directory, 'moved'));
    await expectDone(steps[name](error === moveAway ? data : join(directory, 'new')));
  });

  test.each<[string, (file: string, data: string) => Step, RegExp]>([
    ['restore', (file, data) => ['restore', file, '--data', `${data}-2`], /snapshot/],
    ['export', (file) => ['export', file], /snapshot/],
    ['export --sqlite', (file) => ['export', backup, '--sqlite', file], /pass the path of a new/],
    ['replay', (_, data) => ['replay', ...replayOf(data)], /log/],
    ['certs renew', (_, data) => ['certs', 'renew', '--dir', data], /`rsl certs init` created/],
  ])('%s refuses to read or replace it', async (_, stepOf, error) => {
    const [directory, data] = prepare();
    write(data, 'ca.key');
    await expectRefused(directory, stepOf(join(data, 'ca.key'), data), error);
  });

  test.each(['draft-1', 'condemned', '0000000000000001.snapshot'])(
    'a node refuses %s in a snapshot directory of its choice',
    async (name) => {
      const [directory, data] = prepare();
      const snapshots = join(directory, 'elsewhere');
      for (const file of [name, 'notes']) write(snapshots, file);
      await expectRefused(directory, startOf('node', data, { snapshots }), moveAway);
      fs.renameSync(join(snapshots, name), join(directory, 'moved'));
      await expectDone(startOf('node', data, { snapshots }));
    },
  );

  test("a node leaves the application's own files alone", async () => {
    const [, data] = prepare();
    for (const name of ['app.db', 'uploads/draft-1', 'log/.keep']) write(data, name, 'kept');
    await expectDone(steps.node(data));
    expect(fs.readFileSync(join(data, 'uploads/draft-1'), 'utf8')).toBe('kept');
  });
});

describe("another member's or another group's data", () => {
  test.each<[string, Start['kind'], Start['kind'], Partial<Start>, RegExp]>([
    ["another member's", 'node', 'node', { id: 2 }, /replica 1, not 2; give each replica its own/],
    ["another group's", 'node', 'node', { group: 'other' }, /not "other"; give each \w+ its own/],
    ["a host's", 'node', 'host', {}, /open it with startHost.*or use another directory/],
    ["another host's", 'host', 'host', { id: 2 }, /host 1, not 2; give each host its own/],
    ["a node's", 'host', 'node', {}, /open it with startNode, or give the host another/],
  ])('%s directory is refused by a %s', async (_, kind, owner, rest, error) => {
    await expectRefused(originals, startOf(kind, join(originals, owner), rest), error);
    await expectDone(startOf(kind, prepare()[1], rest));
  });

  test.each<[keyof typeof steps, string, RegExp]>([
    ['restore', 'node', /use an empty directory/],
    ['restore', 'host', /--group: required/],
    ['restore on a host', 'node', /give the host another directory/],
    ['replay --to', 'host-backup', /specify an empty directory/],
    ['recover --to', 'node', /use an empty directory/],
  ])('%s refuses the directory of a %s', (name, owner, error) =>
    expectRefused(originals, steps[name](join(originals, owner)), error),
  );

  test("a node refuses another group's snapshot", async () => {
    const [directory, data] = prepare('node');
    await expectDone(startOf('node', data, { moved: true }));
    const other = join(originals, 'host-backup');
    const file = join(data, 'snapshots', snapshotName(other));
    fs.copyFileSync(join(other, snapshotName(other)), file);
    await expectRefused(directory, steps.node(data), /belongs to group.*Move that snapshot away/);
    fs.rmSync(file);
    await expectDone(steps.node(data));
  });

  test("a backup refuses the directory of another group's backups", async () => {
    const [directory, backupTo] = prepare('host-backup');
    const step = startOf('node', prepare('node')[1], { moved: true, backupTo });
    await expectRefused(directory, step, /give each group its own directory/);
    await expectDone({ ...step, backupTo: join(directory, 'new') });
  });
});

describe.each(['node', 'host'] as const)('a copy of the directory of a %s', (kind) => {
  test('is refused until the operator says that it has moved', async () => {
    const [directory, data] = prepare(kind);
    write(data, 'log/draft-7', '');
    await expectRefused(directory, steps[kind](data), /is a copy.*moved: true.*rsl recover/);
    await expectDone(startOf(kind, data, { moved: true }));
    await expectDone(startOf(kind, data, { backupTo: join(directory, 'backup') }));
  });

  test('can be recovered as a separate group', async () => {
    const [directory, data] = prepare(kind);
    const to = join(directory, 'new');
    await expectDone(['recover', ...replayOf(data, '--group', 'default', '--yes', '--to', to)]);
    await expectDone(startOf(kind, to, { backupTo: join(directory, 'backup') }));
  });
});

test('a log from before the first released version keeps its draft', async () => {
  const [directory, data] = prepare();
  const context = createContext({ group: 'default', self: 1 });
  const log = await fileLog(join(data, 'log'), { segmentBytes: 64 * 1024 }).open(context);
  // Such a switch of releases ends after its first release.
  const command = Buffer.from('06010000000100026162', 'hex');
  const header = { origin: 1, runId: 1, firstSequence: 1, isControl: true };
  const ballot = { configuration: 1, round: 1, proposer: 1 };
  const value = sealBatch(1, ballot, [encodeSubBatch(header, [command])]);
  await log.recover(() => {});
  await append(log, [
    { kind: 'decided', slot: 1, value },
    { kind: 'decided-through', slot: 1 },
  ]);
  await log.close();
  write(data, 'log/draft-7', '');
  await expectRefused(directory, steps.node(data), /RSL_INCOMPATIBLE.*before commit 0fd7b2993/);
});

describe('what root has left', () => {
  beforeEach(({ skip }) => skip(process.getuid === undefined, 'needs POSIX users'));

  test.each(
    sample<[Start['kind'], string]>([
      ['node', '.'],
      ['node', 'log'],
      ['node', 'log/0000000001.log'],
      ['node', 'log/end.1'],
      ['node', 'snapshots'],
      ['node', 'address.json'],
      ['node', 'recent-outcomes'],
      ['host', '.'],
      ['host', 'log/0000000001.log'],
      ['host', 'groups'],
    ]),
  )('a %s refuses %s', async (kind, left) => {
    const [directory, data] = prepare(kind);
    await expectDone(startOf(kind, data, { moved: true }));
    await workspace.expectRepairedAfterRoot(directory, join('data', left), steps[kind](data));
  });

  test.each(
    sample<[string, string, (path: string, other: string) => Step]>([
      ['the source of a restore', 'node-backup', (path, to) => ['restore', path, '--data', to]],
      ['the source of an export', 'node-backup', (path) => ['export', path]],
      ['the source of a replay', 'node', (path) => ['replay', ...replayOf(path)]],
      [
        'the source of a recovery',
        'node',
        (path, to) => ['recover', ...replayOf(path, '--yes', '--to', to)],
      ],
      [
        'the target of a restore',
        '',
        (path, from) => ['restore', `${from}-backup`, '--data', path],
      ],
      [
        'the target of a replay',
        '',
        (path, from) => ['replay', ...replayOf(`${from}-node`, '--to', path)],
      ],
      [
        'the target of a backup',
        '',
        (backupTo, from) => startOf('node', `${from}-node`, { backupTo, moved: true }),
      ],
      ['the directory of certs', '', steps['certs init']],
    ]),
  )('%s is refused', async (_, original, stepOf) => {
    const [directory, data] = prepare(original || undefined);
    fs.mkdirSync(data, { recursive: true });
    copy(backup, join(directory, 'other-backup'));
    copy(join(originals, 'node'), join(directory, 'other-node'));
    await workspace.expectRepairedAfterRoot(
      directory,
      'data',
      stepOf(data, join(directory, 'other')),
    );
  });
});
