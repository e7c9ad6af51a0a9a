/**
 * Archives a group under load and through faults, and copies the archive to an S3 server with
 * rclone. Then destroys the members and the archive, and restores a new group from the copy.
 */
import assert from 'node:assert/strict';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { connect, silentLogger as logger } from '@rsl/node';
import { withReleases } from '@rsl/releases';
import { openArchive } from '@rsl/snapshot/archive';
import { replay } from '@rsl/snapshot/offline';
import { hangTimeoutMs, waitUntil } from '../../cluster/deadline.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { describeMissingMicromamba, installFromCondaForge } from '../../repo/runtimes/install.ts';
import { run, runToEnd } from '../deploy/programs.ts';
import { printCounts, skipSuite } from '../suite.ts';
import { machine } from './ledger.ts';
import { rsl, Site } from './site.ts';

parseArgs({});
const missing = describeMissingMicromamba();
if (missing !== undefined) skipSuite('archive', missing);

const site = new Site();
const firstPort = await freePortRange(5);
const addressOf = (n: number): string => `127.0.0.1:${firstPort + n - 1}`;
const ids = [1, 2, 3];
const addresses = ids.map(addressOf);
const [metricsAddress, s3Address] = [addressOf(4), addressOf(5)];
const at = `--address=${addresses.join()}`;
const archive = site.path('archive');
const patiently = { timeoutMs: hangTimeoutMs };
const callerCount = 32;

const rclone = [join(installFromCondaForge('rclone', '1.73.3'), 'bin/rclone'), '--config='];
const s3Keys = 'access_key_id=test,secret_access_key=test';
const bucket = `:s3,provider=Rclone,${s3Keys},endpoint='http://${s3Address}':archive`;
const temporaryFiles = ['*.tmp', 'lock.*', 'copy-*'].map((name) => `--exclude=${name}`);

const client = connect<typeof machine>({ addresses, logger });
const writes: { readonly id: number; readonly index: number; readonly slot: number }[] = [];
let [lastId, isLoaded] = [0, true];
let load: Promise<unknown> = Promise.resolve();

async function startMember(id: number, release: string): Promise<void> {
  const members = Object.fromEntries(ids.map((other) => [other, addressOf(other)]));
  const options = JSON.stringify({ id, members, dataDir: site.path(`data-${id}`) });
  const program = fileURLToPath(new URL('./member.ts', import.meta.url));
  site.start(`member-${id}`, [process.execPath, ...process.execArgv, program, release, options]);
  const probe = [...rsl, 'snapshot', 'list', `--address=${addressOf(id)}`];
  await waitUntil(`member ${id} to start`, async () => (await runToEnd(probe)).isSuccess, 500);
}

async function createGroup(release: string): Promise<void> {
  await Promise.all(ids.map((id) => startMember(id, release)));
  await run([...rsl, 'create-group', at]);
}

const archiverCommand = [...rsl, 'backup', '--follow', `--to=${archive}`, at];
const startArchiver = (): void =>
  site.start('archiver', [...archiverCommand, `--metrics=${metricsAddress}`]);

async function write(): Promise<void> {
  while (isLoaded) {
    const id = (lastId += 1);
    writes.push({ id, ...(await client.commands.add(id, patiently)) });
    await sleep(20);
  }
}

async function awaitWrites(): Promise<void> {
  const count = writes.length + 500;
  await Promise.race([load, waitUntil('more writes', () => writes.length >= count)]);
}

/** Waits until the metric says that the archive has every write so far, and checks that it has. */
async function awaitArchive(): Promise<void> {
  await awaitWrites();
  const [sinceMs, slot] = [Date.now(), writes.at(-1)?.slot ?? 0];
  const hasCaughtUp = async (): Promise<boolean> => {
    const askedAtMs = Date.now();
    const text = await (await fetch(`http://${metricsAddress}/metrics`)).text();
    return askedAtMs - 1_000 * Number(/^rsl_archive_lag_seconds (.*)/m.exec(text)?.[1]) > sinceMs;
  };
  await waitUntil('the archiver to catch up', hasCaughtUp, 100);
  assert((await openArchive(archive)).decidedThrough >= slot);
}

async function deploy(release: string, outcome: 'active' | 'failed'): Promise<void> {
  for (const id of ids) {
    await run([...rsl, 'can-stop', `${id}`, '--wait=120', at]);
    await site.kill(`member-${id}`);
    await startMember(id, release);
  }
  await waitUntil('the switch of releases', async () => {
    const status = (await client.status()).release;
    return status !== undefined && status[outcome] === status.own;
  });
}

const synchronize = () => run([...rclone, 'sync', ...temporaryFiles, archive, bucket]);

const faults: Record<string, () => Promise<unknown>> = {
  async 'the leader is killed'() {
    const { leader = 1 } = await client.status(patiently);
    await site.kill(`member-${leader}`);
    await awaitArchive();
    await startMember(leader, 'ledger');
  },
  async 'the archiver is killed'() {
    await site.kill('archiver');
    await awaitWrites();
    startArchiver();
  },
  async 'the archiver is frozen'() {
    site.signal('archiver', 'SIGSTOP');
    for (let i = 0; i < 10; i += 1) await awaitWrites();
    site.signal('archiver', 'SIGCONT');
  },
  async 'its source is frozen'() {
    const id = [...site.outputOf('archiver').matchAll(/copying from member (\d)/g)].at(-1)?.[1];
    site.signal(`member-${id}`, 'SIGSTOP');
    await awaitArchive();
    site.signal(`member-${id}`, 'SIGCONT');
  },
  'a deploy fails': () => deploy('ledger-broken', 'failed'),
  'a deploy migrates the state': () => deploy('ledger-migrated', 'active'),
};

/** Returns the last slot that the archive had when the last copy began. */
async function loseSite(): Promise<number> {
  const slot = (await openArchive(archive)).decidedThrough;
  await synchronize();
  await awaitWrites();
  isLoaded = false;
  await Promise.all(['archiver', ...ids.map((id) => `member-${id}`)].map((one) => site.kill(one)));
  for (const name of ['archive', ...ids.map((id) => `data-${id}`)])
    rmSync(site.path(name), { recursive: true });
  await client.close();
  return slot;
}

/** Returns the last slot of the copy. */
async function restore(): Promise<number> {
  const backup = site.path('backup');
  await run([...rclone, 'copy', bucket, archive]);
  const log = await openArchive(archive);
  // `rsl replay` starts from the newest snapshot, so first verify the slots before that too.
  const stateMachine = (await withReleases(machine, archive)).create();
  const { verifiedSlots } = await replay({ stateMachine, log, startThrough: 0 });
  assert.equal(verifiedSlots, log.decidedThrough);
  const source = [`--archive=${archive}`, `--releases=${join(archive, 'releases')}`];
  await run([...rsl, 'replay', ...source, `--to=${backup}`]);
  for (const id of ids) await run([...rsl, 'restore', backup, `--data=${site.path(`data-${id}`)}`]);
  await createGroup('ledger-migrated');
  return log.decidedThrough;
}

async function checkRestoredGroup(through: number): Promise<void> {
  const restored = connect<typeof machine>({ addresses, logger });
  const actual: number[] = [];
  for (let page; (page = await restored.queries.ids(actual.length, patiently)).length > 0;)
    actual.push(...page);
  assert(await restored.queries.isMigrated(undefined, patiently));
  await restored.close();
  const kept = writes.filter(({ slot }) => slot <= through).sort((a, b) => a.index - b.index);
  assert.deepEqual(
    actual,
    kept.map(({ id }) => id),
  );
  console.log(`ok: the new group has all ${kept.length} writes through slot ${through}`);
}

try {
  mkdirSync(site.path('s3/archive'), { recursive: true });
  const serve = ['serve', 's3', `--addr=${s3Address}`, '--auth-key=test,test', site.path('s3')];
  site.start('s3', [...rclone, ...serve]);
  startArchiver();
  await createGroup('ledger');
  load = Promise.all(Array.from({ length: callerCount }, write));
  load.catch(() => {}); // `awaitWrites` reports it, unless the site is lost by then.
  await awaitArchive();
  for (const [title, inject] of Object.entries(faults)) {
    await inject();
    await awaitArchive();
    await synchronize();
    console.log(`ok: the archive catches up after ${title}`);
  }
  const slotMin = await loseSite();
  const through = await restore();
  assert(through >= slotMin);
  await checkRestoredGroup(through);
  assert.match((await runToEnd(archiverCommand)).stderr, /RSL_WRONG_STORE/);
  console.log('ok: the archiver refuses the restored group in the old folder');
  printCounts({ passed: Object.keys(faults).length + 2 });
} catch (error) {
  console.error(site.output, error);
  printCounts({ failed: 1 });
  process.exitCode = 1;
} finally {
  isLoaded = false;
  await site.close();
  await client.close();
}
