/** This code opens the pending work, databases, releases and settings of every released commit. */
import { X509Certificate } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import { rsl, rslJson } from '@rsl/fixtures/cli/run.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { decodeRecord } from '@rsl/machine/src/work/work-item.ts';
import { restoreBackup, silentLogger, startNode } from '@rsl/node';
import { inspectSnapshots } from '@rsl/snapshot/inspect';
import { describe, expect, onTestFinished, test } from 'vitest';
import { SqliteStore } from '@rsl/state-sqlite';
import { fileLogOptions, patiently, sendInSession, user } from '../../node-fixtures.ts';
import { runRsl } from '../../programs/deployment-fixture.ts';
import { afterPackagesMachine } from '../../programs/after-packages-machine.ts';
import { distantTimeMs } from '../../programs/work-definition.ts';
import { type StateKind, sqliteFileIn, startWorkNode } from '../../programs/work-fixture.ts';
import { phases, releasedCommits } from '../../versions.ts';
import { copyFixture, freeAddress } from '../open-fixtures.ts';

const log = { ...fileLogOptions, moved: true };
const byId = (a: { id: number }, b: { id: number }) => a.id - b.id;

async function start(kind: StateKind, dataDir: string, options = {}) {
  const delivered = new Set<string>();
  const deliver = (phase: string, { attempt }: { attempt: number }) =>
    void delivered.add(`${phase} ${attempt > 2 ? 'retried' : 'new'}`);
  const address = await freeAddress();
  const node = await startWorkNode(kind, dataDir, address, { effects: { deliver }, ...options });
  onTestFinished(() => node.close());
  return { node, delivered };
}

async function checkWork(
  kind: StateKind,
  folder: string,
  { delivered, node }: Awaited<ReturnType<typeof start>>,
  expectedPhases: readonly string[],
  /** The slots after the snapshot then do not execute again, so their results are gone. */
  isTailInDatabase = false,
) {
  const sessions = JSON.parse(fs.readFileSync(join(folder, 'sessions.json'), 'utf8'));
  // Each command has already executed, so its stored result is returned.
  for (const [i, phase] of expectedPhases.entries()) {
    const result = sendInSession(node as never, sessions[i]);
    if (phase === 'log' && isTailInDatabase)
      await expect(result).rejects.toMatchObject({ code: 'RSL_OUTCOME_UNKNOWN' });
    else expect(await result).toBe(10 * (i + 1));
  }
  const rows = { big: 2n ** 53n + 1n, real: 0.1, bytes: '00FF', found: [{ text: 'snapshot' }] };
  expect(await node.queries.describe(undefined, patiently)).toEqual({
    notes: expectedPhases,
    sum: 10 * expectedPhases.length,
    ...(kind === 'sqlite' && rows),
  });
  expect(node.status().timers.find(({ name }) => name === 'remind')).toMatchObject({
    pending: expectedPhases.length,
    dueAtMs: distantTimeMs,
  });
  const setAside = await node.setAside.list(patiently);
  expect(setAside.toSorted(byId)).toMatchObject([
    { kind: 'effect', name: 'retired', args: 'retired' },
    { kind: 'timer', name: 'hang', args: 'skipped', error: 'RSL_SLOT_SKIPPED' },
    ...expectedPhases.map((args) => ({ name: 'failLater', args, error: 'FAILED' })),
  ]);
  await expect.poll(() => delivered).toEqual(new Set(expectedPhases.map((p) => `${p} retried`)));
}

describe.each(releasedCommits)('the data of %s', (commit) => {
  describe.each([
    ['memory', 'work'],
    ['sqlite', 'sqlite'],
  ] as const)('with a state in %s', (kind, name) => {
    test('a node continues its work after a crash, and survives a restart', async () => {
      const folder = copyFixture(commit, name);
      const started = await start(kind, join(folder, 'data'), { log });
      expect(started.node.snapshots.list).not.toEqual([]);
      await checkWork(kind, folder, started, phases, kind === 'sqlite');
      await started.node.snapshots.saveNow();
      await started.node.commands.add({ amount: 1 }, patiently);
      await started.node.close();
      const { node } = await start(kind, join(folder, 'data'), { log });
      expect(await node.queries.describe(undefined, patiently)).toMatchObject({ sum: 21 });
      expect(await node.setAside.list(patiently)).toHaveLength(4);
    });

    test('a backup starts a new group', async () => {
      const folder = copyFixture(commit, name);
      const dataDir = join(folder, 'restored');
      const [newest] = (await inspectSnapshots(join(folder, 'backup'))).snapshots;
      await restoreBackup({ backup: newest?.file as string, dataDir });
      const started = await start(kind, dataDir);
      await started.node.createGroup();
      await checkWork(kind, folder, started, ['snapshot']);
    });

    test('a backup is exported with its work', async () => {
      const { state, work } = JSON.parse(
        await runRsl('export', join(copyFixture(commit, name), 'backup')),
      );
      expect(work.toSorted(byId)).toMatchObject([
        { name: 'retired', setAside: expect.any(String) },
        { name: 'hang', setAside: 'RSL_SLOT_SKIPPED' },
        { name: 'remind', args: 'snapshot', dueAtMs: distantTimeMs },
        { name: 'failLater', setAside: 'FAILED' },
        { name: 'deliver', args: 'snapshot' },
      ]);
      if (kind === 'memory') expect(state).toEqual({ notes: ['snapshot'], sum: 10 });
      else expect(JSON.stringify(state.saved)).toContain('CREATE TABLE notes');
    });
  });

  test('a database has the block of its skipped timer', async () => {
    const store = new SqliteStore(sqliteFileIn(join(copyFixture(commit, 'sqlite'), 'data')));
    store.open();
    const records = [...store.work.values()].map((record) => decodeRecord(record));
    await store.close();
    const header = records.find((record) => 'blocks' in record);
    expect(header).toMatchObject({ blocks: [{ kind: 'timer', name: 'hang', isGuilty: false }] });
  });

  test('a lost database is rebuilt from the snapshot and the log', async () => {
    const folder = copyFixture(commit, 'sqlite');
    const dataDir = join(folder, 'data');
    for (const suffix of ['', '-wal', '-shm']) fs.rmSync(sqliteFileIn(dataDir) + suffix);
    await checkWork('sqlite', folder, await start('sqlite', dataDir, { log }), phases);
  });

  test('a stored release replays its log with its packages', async () => {
    const dataDir = join(copyFixture(commit, 'packages'), 'data');
    const options = { machine: afterPackagesMachine, dataDir, log, logger: silentLogger };
    const node = await startNode(options);
    onTestFinished(() => node.close());
    expect(await node.queries.orders(undefined, patiently)).toEqual([
      { item: 'tea', count: 2 },
      { item: 'jam', count: 16 },
    ]);
  });

  test('a server and rsl work with their configuration files and certificates', async () => {
    const folder = copyFixture(commit, 'deployment');
    const [certs, address] = [join(folder, 'certs'), await freeAddress()];
    const listed = await rsl('certs', 'list', '--dir', certs);
    for (const name of ['member-1', 'client-admin', 'client-app']) expect(listed).toContain(name);
    expect(await rsl('users', 'list', '--users-file', join(folder, 'users'))).toContain(
      user.username,
    );

    // Outside their ten years, the stored certificates can only be listed.
    const { validFrom, validTo } = new X509Certificate(
      fs.readFileSync(join(certs, 'member-1.crt')),
    );
    if (Date.now() < Date.parse(validFrom) || Date.now() > Date.parse(validTo) - 86_400_000) {
      fs.rmSync(certs, { recursive: true });
      await rsl('certs', 'init', '--members', `1=${address}`, '--group', 'shop', '--dir', certs);
    }
    await rsl('certs', 'client', 'reports', '--role', 'read-only', '--dir', certs);

    const own = ['--members', `1=${address}`, '--moved'];
    const server = new ServerProcess('start', '--config', join(folder, 'server.yaml'), ...own);
    onTestFinished(async () => {
      server.signal('SIGKILL');
      await server.exitCode;
    });
    await server.address();
    const list = ['members', 'list', '--config', join(folder, 'rsl.yaml'), '--address', address];
    await expect.poll(async () => JSON.stringify(await rslJson(...list))).toContain(address);
    // The stored CA has signed a new client's certificate.
    const reports = [
      '--tls-cert',
      join(certs, 'client-reports.crt'),
      '--tls-key',
      join(certs, 'client-reports.key'),
    ];
    expect(JSON.stringify(await rslJson(...list, ...reports))).toContain('voter');
  });
});
