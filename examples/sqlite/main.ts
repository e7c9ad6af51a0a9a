/** Runs SQL on three nodes, adds a fourth that has no data, and restores a backup. */
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type MemberAddresses, restoreBackup, startNode } from '@rsl/node';
import { SqliteStore } from '@rsl/state-sqlite';
import getPort from 'get-port';
import { accounts } from './accounts.ts';

const folder = await mkdtemp(join(tmpdir(), 'rsl-sqlite-'));
const freeAddress = async (): Promise<string> => `127.0.0.1:${await getPort()}`;
const patiently = { timeoutMs: 60_000 };

// The mail service is down until the backup has been restored, so these side effects stay pending.
const mail = { isUp: false, events: new EventEmitter() };
const effects = {
  async welcome(name: string, { signal }: { signal: AbortSignal }) {
    if (!mail.isUp) await once(signal, 'abort');
    else mail.events.emit(name);
  },
};

function start(name: string, id: number, members: MemberAddresses) {
  const dataDir = join(folder, name);
  const store = () => new SqliteStore(join(dataDir, 'accounts.sqlite'));
  // The defaults suit production. These values truncate the log after only a few commands.
  const snapshots = { keep: 1, retainSlots: 0 };
  return startNode({ machine: accounts, store, id, members, dataDir, effects, snapshots });
}

const members = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() };
const [first, second, third] = await Promise.all([
  start('first', 1, members),
  start('second', 2, members),
  start('third', 3, members),
]);
await first.createGroup();
await first.commands.add({ id: 1, name: 'Anna', balance: 100 }, patiently);
await first.commands.add({ id: 2, name: 'Ben', balance: 0 }, patiently);
await second.commands.transfer({ from: 1, to: 2, amount: 30 }, patiently);

// This transfer credits Ben before it finds that Anna has too little, and is rolled back.
const overdraft = second.commands.transfer({ from: 1, to: 2, amount: 500 }, patiently);
await assert.rejects(overdraft, { code: 'constraint' });
const balances = [
  { id: 1, balance: 70 },
  { id: 2, balance: 30 },
];
const payments = [{ name: 'Ben', amount: 30 }];
assert.deepEqual(await third.queries.balances(0, patiently), balances);
assert.deepEqual(await third.queries.latestPayments(1, patiently), payments);

const backup = await third.backup(join(folder, 'backups'), patiently);
console.log(`backed up slot ${backup.slot} in ${backup.bytes} bytes`);

// A new member starts with nothing, and loads its rows from another member's snapshot.
await Promise.all([first, second].map((node) => node.snapshots.saveNow()));
const added = { 4: await freeAddress() };
const fourth = await start('fourth', 4, { ...members, ...added });
await first.members.change({ add: added }, patiently);
assert.deepEqual(await fourth.queries.balances(0, patiently), balances);
assert.ok(fourth.status().firstSlot > 1, 'its log lacks the first commands');

// A restarted node continues from its database.
await fourth.commands.transfer({ from: 2, to: 1, amount: 5 }, patiently);
await fourth.close();
const restarted = await start('fourth', 4, { ...members, ...added });
const repayments = [{ name: 'Anna', amount: 5 }];
assert.deepEqual(await restarted.queries.latestPayments(2, patiently), repayments);
assert.equal(restarted.status().effects[0]?.pending, 2);
await Promise.all([first, second, third, restarted].map((node) => node.close()));

// The backup starts a new group, which lacks the later transfer.
await restoreBackup({ backup: backup.location, dataDir: join(folder, 'restored') });
const restored = await start('restored', 1, { 1: await freeAddress() });
mail.isUp = true;
await Promise.all([once(mail.events, 'Anna'), once(mail.events, 'Ben'), restored.createGroup()]);
assert.deepEqual(await restored.queries.balances(0, patiently), balances);
assert.deepEqual(await restored.queries.latestPayments(1, patiently), payments);
console.log('a new member and a restored group have the same balances');
await restored.close();
await rm(folder, { recursive: true });
