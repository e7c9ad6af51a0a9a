/**
 * `npm run e2e -- postgres-mirror`: the table of examples/postgres-mirror equals the state of a
 * group after kills, a migration, a long absence of the consumer, and the expiry of its position.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { ApplicationError, connect, isRslError } from '@rsl/node';
import { hangTimeoutMs, waitUntil } from '../../cluster/deadline.ts';
import { copyExample, root } from '../../repo/packages/tarballs.ts';
import { describeMissingMicromamba } from '../../repo/runtimes/install.ts';
import { parseIntegerOption, printCounts, skipSuite } from '../suite.ts';
import type { Bank, releases } from './bank.ts';
import type { MemberOptions } from './member.ts';
import { Program, run, startPostgres } from './programs.ts';

const { values } = parseArgs({
  options: { 'absence-seconds': { type: 'string', default: '600' } },
});
const absenceSeconds = parseIntegerOption('absence-seconds', values['absence-seconds'], 1);
const skipReason = describeMissingMicromamba();
if (skipReason !== undefined) skipSuite('postgres-mirror', skipReason);

const folder = mkdtempSync(join(tmpdir(), 'rsl-postgres-'));
const cwd = join(folder, 'example');
const database = await startPostgres(folder);
const ids = [1, 2, 3];
const programs = new Map(ids.map((id) => [id, new Program(`member ${id}`)]));
const [archiver, consumer] = [new Program('the archiver'), new Program('the consumer')];
process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 10 }));

copyExample('postgres-mirror', cwd);
symlinkSync(join(root, 'apps/bench/node_modules'), join(cwd, 'node_modules')); // It has pg.
// `npm run check -- examples` checks the types.
const tsc = [join(root, 'node_modules/typescript7/bin/tsc'), '--noCheck', '--types', ''];
execFileSync(process.execPath, tsc, { cwd, stdio: 'inherit' });

const members: Record<number, string> = {};
for (const id of ids) members[id] = `127.0.0.1:${await freePort()}`;
const addresses = Object.values(members);
const rsl = [process.execPath, join(root, 'packages/cli/dist/production/main.js')];
const toGroup = ['--address', addresses.join(',')];
const client = connect<typeof releases.first>({ addresses });
const patiently = { timeoutMs: hangTimeoutMs };
const archive = join(folder, 'archive');
let passed = 0;

type Deployment = Pick<MemberOptions, 'release' | 'snapshots'>;

async function restartMember(
  id: number,
  deployment: Deployment = { release: 'first' },
): Promise<void> {
  const options: MemberOptions = { ...deployment, id, members, dataDir: join(folder, `${id}`) };
  const script = join(root, 'tools/e2e/postgres-mirror/member.ts');
  await programs.get(id)?.kill();
  const command = [process.execPath, ...process.execArgv, script, JSON.stringify(options)];
  programs.get(id)?.start(command, { cwd: root });
}

async function restartArchiver(): Promise<void> {
  await archiver.kill();
  archiver.start([...rsl, 'backup', '--follow', '--to', archive, ...toGroup]);
}

async function restartConsumer(): Promise<void> {
  await consumer.kill();
  consumer.start([process.execPath, 'dist/main.js', archive], { cwd, env: database.env });
}

const waitForSuccess = (...args: string[]): Promise<void> =>
  waitUntil(`rsl ${args[0]} to succeed`, () => run([...rsl, ...args]).then(() => true), 1_000);

const counts = { accepted: 0, refused: 0 };

async function makeCall(): Promise<void> {
  const pick = (): string => `${Math.floor(Math.random() * 200)}`;
  const { commands } = client;
  const choice = Math.random();
  try {
    if (choice < 0.7) await commands.transfer([pick(), pick(), Number(pick())], patiently);
    else if (choice < 0.73) await commands.usePlan(pick(), patiently);
    else await commands[choice < 0.85 ? 'close' : 'freeze'](pick(), patiently);
    counts.accepted += 1;
  } catch (error) {
    if (!(error instanceof ApplicationError) && !isRslError(error)) throw error;
    counts.refused += 1;
  }
}

/** Makes about 50 calls per second during `action`, and checks that the table stays consistent. */
async function underLoad(action: () => Promise<unknown>): Promise<void> {
  const done = new AbortController();
  const repeat = async (pauseMs: number, step: () => Promise<unknown>): Promise<void> => {
    for (; !done.signal.aborted; await sleep(pauseMs)) await step();
  };
  const sum = `SELECT coalesce(sum((value->>'balance')::bigint), 0) FROM rsl_rows
    WHERE field IN ('accounts', 'closed')`;
  await Promise.all([
    repeat(60, () => Promise.all([makeCall(), makeCall(), makeCall()])),
    repeat(1_000, async () => assert.equal(await database.select(sum), 0)),
    sleep(2_000)
      .then(action)
      .then(() => sleep(2_000))
      .finally(() => done.abort()),
  ]);
}

/** Returns the rows that the table must have, by their field and key. */
function rowsOf({ accounts, closed, frozen, plans, recent, transfers }: Bank): object {
  const collections = { accounts, closed, frozen, recent, plans: new Map(Object.entries(plans)) };
  const rows = Object.entries(collections).flatMap(([field, items]) =>
    [...items.entries()].map(([key, value]) => [`${field} ${JSON.stringify(key)}`, value]),
  );
  return Object.fromEntries([...rows, ['transfers ', transfers]]) as object;
}

/** `copies` is how often the consumer must have started from a whole state. */
async function checkTable(step: string, copies = 1): Promise<Bank> {
  const readState = () => client.queries.all(undefined, patiently);
  await waitUntil('the timers to run', async () => (await readState()).frozen.size === 0, 200);
  const state = await readState();
  const expected = rowsOf(state);
  const read = () =>
    database.select(`SELECT json_object_agg(field || ' ' || key, value) FROM rsl_rows`);
  const isEqual = async (): Promise<boolean> => isDeepStrictEqual(await read(), expected);
  await waitUntil('the table to equal the state', isEqual, 300).catch(console.error);
  assert.deepEqual(await read(), expected);
  const { output } = consumer;
  assert.equal(output.split('copying the whole state').length - 1, copies, output);
  const calls = `${counts.accepted} calls accepted and ${counts.refused} refused so far`;
  console.log(`${step}: ${Object.keys(expected).length} equal rows, ${calls}`);
  passed += 1;
  return state;
}

async function killLeader(): Promise<void> {
  let leader: number | undefined;
  const isKnown = async () => (leader = (await client.status(patiently)).leader) !== undefined;
  await waitUntil('a leader', isKnown, 200);
  await restartMember(leader as number);
  await waitForSuccess('status', ...toGroup);
}

async function deploy(deployment: Deployment): Promise<void> {
  for (const id of ids) {
    await restartMember(id, deployment);
    await waitForSuccess('status', ...toGroup);
  }
}

async function repeatThreeTimes(restart: () => Promise<void>): Promise<void> {
  for (let i = 0; i < 3; i += 1) await restart().then(() => sleep(2_000 + Math.random() * 1_000));
}

for (const id of ids) await restartMember(id);
await waitForSuccess('create-group', ...toGroup);
await makeCall();
await restartArchiver();
await waitForSuccess('status', '--archive', archive);
await restartConsumer();
await checkTable('the start');
await underLoad(killLeader);
await checkTable('a kill of the leader');
await underLoad(() => repeatThreeTimes(restartArchiver));
await checkTable('kills of the archiver');
await underLoad(() => repeatThreeTimes(restartConsumer));
await checkTable('kills of the consumer');

await underLoad(() => deploy({ release: 'migrated' }));
const { accounts } = await checkTable('a migration');
assert.ok([...accounts.values()].some(({ currency }) => currency === 'EUR'));

await consumer.kill();
await underLoad(() => sleep(absenceSeconds * 1_000));
await restartConsumer();
await checkTable(`${absenceSeconds} s without the consumer`);

// The members drop the slots that the archiver has missed, so the consumer meets a gap.
await archiver.kill();
await underLoad(async () => {
  await deploy({ release: 'migrated', snapshots: { retainMigrationMs: 0, retainSlots: 0 } });
  for (const address of [...addresses, ...addresses])
    await waitForSuccess('snapshot', 'save', '--address', address);
  await restartArchiver();
});
await checkTable('an expired position', /* copies */ 2);
assert.ok(counts.refused > 0, 'no call was undone');

await client.close();
await Promise.all([consumer, archiver, ...programs.values()].map((program) => program.kill()));
await database.server.kill();
printCounts({ passed });
