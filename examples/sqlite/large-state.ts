/**
 * Saves a state, sends it to a new member and restores it, while a client keeps writing. Each
 * process has a heap of 256 MiB. With `--check-speed`, fails if the group has held an election.
 */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { createSnapshot, type MemberAddresses, restoreBackup } from '@rsl/node';
import { SqliteStore } from '@rsl/state-sqlite';
import getPort from 'get-port';
import { accounts as machine } from './accounts.ts';
import type { Calls } from './large-state-member.ts';

const { values: flags } = parseArgs({
  options: { megabytes: { type: 'string', default: '5' }, 'check-speed': { type: 'boolean' } },
});
const nameBytes = 4_000;
const accounts = Math.ceil((Number(flags.megabytes) * 2 ** 20) / nameBytes);
const balance = 1_000_000;
const expectedAudit = { accounts, total: accounts * balance };
const folder = mkdtempSync(join(tmpdir(), 'rsl-sqlite-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
const freeAddress = async (): Promise<string> => `127.0.0.1:${await getPort()}`;

async function timed<T>(step: string, run: () => Promise<T>): Promise<T> {
  const startMs = performance.now();
  const result = await run();
  console.log(`${step}: ${((performance.now() - startMs) / 1_000).toFixed(1)} s`);
  return result;
}

async function startMember(id: number, members: MemberAddresses, backup?: string) {
  const dataDir = join(folder, `${id}`);
  if (backup !== undefined) await restoreBackup({ backup, dataDir });
  const program = join(import.meta.dirname, 'large-state-member.js');
  const child = fork(program, [`${id}`, JSON.stringify(members), dataDir]);
  process.prependListener('exit', () => child.kill('SIGKILL'));
  child.on('exit', (code) => assert.equal(code, 0, `member ${id} has failed`));
  await once(child, 'message');
  const callers = new Map<number, (result: never) => void>();
  let callCount = 0;
  child.on('message', ([number, result]: [number, never]) => {
    callers.get(number)?.(result);
    callers.delete(number);
  });
  return {
    call: <N extends keyof Calls>(name: N, ...args: Parameters<Calls[N]>) =>
      new Promise<Awaited<ReturnType<Calls[N]>>>((resolve) => {
        callers.set((callCount += 1), resolve);
        child.send([callCount, name, ...args]);
      }),
    async stop(): Promise<void> {
      child.disconnect();
      await once(child, 'exit');
      rmSync(dataDir, { recursive: true });
    },
  };
}

const imported = await timed('import', () =>
  createSnapshot({
    dataDir: join(folder, 'import'),
    machine,
    store: () => new SqliteStore(join(folder, 'import', 'accounts.sqlite')),
    edit(db) {
      for (let id = 1; id <= accounts; id += 1)
        db.run('INSERT INTO accounts VALUES (?, ?, ?)', id, `${id}`.padEnd(nameBytes), balance);
    },
  }),
);
const members = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() };
const start = (id: number) => startMember(id, members, imported.location);
const [first, ...others] = await timed('start', () => Promise.all([start(1), start(2), start(3)]));
rmSync(join(folder, 'import'), { recursive: true });
await first.call('createGroup');
await first.call('transfer', 2);

// The transfers touch rows all over the table, so a save that mixed two slots would change the sum.
const load = { transfers: 0, isRunning: true };
const writing = (async () => {
  for (; load.isRunning; load.transfers += 1) {
    await first.call('transfer', 1 + ((load.transfers * 7_919) % accounts));
    await setTimeout(50); // At most 20 transfers per second.
  }
})();
const backup = await timed('backup', () => first.call('backup', join(folder, 'backups')));
const added = { 4: await freeAddress() };
const fourth = await startMember(4, { ...members, ...added });
await timed('join', () => first.call('add', added));
load.isRunning = false;
await writing;
assert.deepEqual(await fourth.call('audit'), expectedAudit);
const group = [first, ...others, fourth];
const reports = await Promise.all(group.map((member) => member.call('report')));
await Promise.all(group.map((member) => member.stop()));

const alone = { 5: await freeAddress() };
const restored = await timed('restore', () => startMember(5, alone, backup.location));
await restored.call('createGroup');
assert.deepEqual(await restored.call('audit'), expectedAudit);
const restoredReport = await restored.call('report');
await restored.stop();

// The creation of the group and the change of its members each begin a configuration with a ballot.
const ballots = new Set(reports.flatMap((report) => report.ballots));
const elections = ballots.size - 2;
const usage = [...reports, restoredReport].map((report) => report.usage);
const summary = { bytes: backup.bytes, transfers: load.transfers, elections, usage };
console.log(JSON.stringify(summary));
if (flags['check-speed'] === true) assert.equal(elections, 0, `ballots: ${[...ballots].join()}`);
