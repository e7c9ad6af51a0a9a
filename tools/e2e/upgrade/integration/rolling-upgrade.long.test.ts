/** Follows docs/guide/upgrades.md under load, with three processes of an application's releases. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { withInternalOptions } from '@rsl/core/internal';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { type Commands, type Invocation, machineCodec } from '@rsl/machine';
import { type Client, connectClient, machineCalls } from '@rsl/client';
import { tcpConnector } from '@rsl/transport-tcp';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { releases } from '../ledger.ts';
import type { LedgerOptions, LedgerReport } from '../ledger-process.ts';

type Release = LedgerOptions['release'];
type Ledger = typeof releases.extended;

const ids = [1, 2, 3];
const callOptions = { timeoutMs: 60_000 };

/** A built library starts faster than its sources. */
const { RSL_BUILD = 'source', RSL_PROGRAMS: build = RSL_BUILD } = process.env;
const loader = new URL('../../../repo/build/run-sources.mjs', import.meta.url).href;
const execArgv = [`--conditions=${build === 'source' ? '@rsl/source' : build}`, '--import', loader];

class LedgerProcess {
  readonly exit: Promise<{ readonly code: number | null; readonly stderr: string }>;
  readonly #child: ChildProcess;

  constructor(options: LedgerOptions) {
    const program = new URL('../ledger-process.ts', import.meta.url);
    this.#child = fork(program, [JSON.stringify(options)], { execArgv, silent: true });
    let stderr = '';
    this.#child.stderr?.on('data', (bytes) => (stderr += String(bytes)));
    this.exit = once(this.#child, 'close').then(([code]) => ({ code, stderr }));
  }

  /** Resolves once the replica has caught up with the group. Rejects if the process exits. */
  async report(): Promise<LedgerReport> {
    this.#child.send('report', () => {});
    const reply = await Promise.race([once(this.#child, 'message'), this.exit]);
    if (Array.isArray(reply)) return reply[0];
    throw new Error(`the process exited with code ${reply.code}: ${reply.stderr}`);
  }

  stop(signal: NodeJS.Signals): LedgerProcess['exit'] {
    this.#child.kill(signal);
    return this.exit;
  }
}

/** Deposits into one account repeatedly. Each result shows that a deposit executed once. */
class Depositor {
  readonly account: string;
  readonly client: Client<Invocation, unknown>;
  readonly commands: Commands<Ledger>;
  readonly failures: unknown[] = [];
  balance = 0;
  #isRunning = true;
  readonly #done: Promise<unknown>;

  constructor(account: string, addresses: readonly string[], connectTo: 'any' | 'leader') {
    const codec = machineCodec();
    const options = {
      addresses,
      codec,
      connectTo,
      ...withInternalOptions({ timings: { retryMsMax: 100 } }),
    };
    this.account = account;
    this.client = connectClient({ group: 'default', connector: tcpConnector(), ...options });
    this.commands = machineCalls<Ledger>(this.client).commands;
    this.#done = this.#run().catch((error: unknown) => this.failures.push(error));
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#done;
  }

  async #run(): Promise<void> {
    while (this.#isRunning) {
      const balance = await this.commands.deposit(this.account, callOptions);
      expect(balance).toBe(this.balance + 1);
      this.balance = balance;
      // Leaves CPU time for the process that is starting.
      await setTimeout(5);
    }
  }
}

let folder: string;
let members: Readonly<Record<number, string>>;
let depositors: readonly Depositor[];
const processes = new Map<number, LedgerProcess>();

const processOf = (id: number): LedgerProcess => processes.get(id) as LedgerProcess;

function start(id: number, release: Release): LedgerProcess {
  const createsGroup = id === 1 && !processes.has(id);
  const dataDir = join(folder, String(id));
  processes.set(id, new LedgerProcess({ id, members, dataDir, createsGroup, release }));
  return processOf(id);
}

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rsl-upgrade-'));
  const freeAddress = async (): Promise<string> => `127.0.0.1:${await freePort()}`;
  members = { 1: await freeAddress(), 2: await freeAddress(), 3: await freeAddress() };
  for (const id of ids) start(id, 'first');
  // Each client prefers another replica, so that both releases receive commands.
  const addresses = Object.values(members);
  depositors = [
    new Depositor('leader', addresses, 'leader'),
    ...ids.map((id) => {
      const rotated = [...addresses.slice(id), ...addresses.slice(0, id)];
      return new Depositor(`any-${id}`, rotated, 'any');
    }),
  ];
});

afterEach(async () => {
  await Promise.all(depositors.map(({ client }) => client.close()));
  await Promise.all(ids.map((id) => processOf(id).stop('SIGKILL')));
  rmSync(folder, { recursive: true });
});

/** Waits until every client has made more deposits, and fails if any deposit has failed. */
async function expectProgress(): Promise<void> {
  const targets = depositors.map(({ balance }) => balance + 20);
  const isDone = ({ balance, failures }: Depositor, i: number): boolean =>
    failures.length > 0 || balance >= (targets[i] ?? 0);
  await expect.poll(() => depositors.every(isDone), { timeout: 60_000 }).toBe(true);
  expect(depositors.flatMap(({ failures }) => failures)).toEqual([]);
}

async function stop(id: number): Promise<void> {
  expect(await processOf(id).stop('SIGTERM')).toEqual({ code: 0, stderr: '' });
}

async function restart(release: Release, restartedIds = ids): Promise<void> {
  for (const id of restartedIds) {
    await stop(id);
    await start(id, release).report();
    await expectProgress();
  }
}

const reports = (): Promise<LedgerReport[]> => Promise.all(ids.map((id) => processOf(id).report()));

/** Restarts every process with `release`, and waits until all of them have switched to it. */
async function deploy(release: Release): Promise<void> {
  await restart(release);
  const haveSwitched = async (): Promise<boolean[]> =>
    (await reports()).map(({ status }) => status.release?.active === status.release?.own);
  await expect.poll(haveSwitched, { timeout: 60_000 }).toEqual([true, true, true]);
}

test('an upgrade and a rollback under load fail no command and leave equal states', async () => {
  // This client stays with its replica, so a reconnect does not obscure a command's rejection.
  const { commands } = depositors[1] as Depositor;
  const transfer = (): Promise<number> =>
    commands.transfer({ from: 'savings', to: 'gift' }, callOptions);
  const refusal = { code: 'RSL_VERSION_NOT_ACTIVE' };
  await expectProgress();
  await commands.deposit('savings', callOptions);

  // One connected voter is enough to hold the group.
  await restart('extended', [1, 2]);
  await expect(transfer()).rejects.toMatchObject(refusal);
  for (const { state } of await reports()) expect(state).not.toHaveProperty('transfers');
  await deploy('extended');
  expect(await transfer()).toBe(1);

  await deploy('first');
  await expect(transfer()).rejects.toMatchObject(refusal);
  await deploy('migrated');
  expect(await transfer()).toBe(101);

  // A member whose own code is too old for the data runs its copy of the group's release.
  await restart('first', [2]);
  await restart('migrated', [2]);

  await Promise.all(depositors.map((depositor) => depositor.stop()));
  expect(depositors.flatMap(({ failures }) => failures)).toEqual([]);
  const balances = [['gift', 101], ...depositors.map(({ account, balance }) => [account, balance])];
  const final = await reports();
  for (const { state, status } of final) {
    expect(state).toEqual(final[0]?.state);
    expect(state).toEqual({ balances: expect.arrayContaining(balances), transfers: 2 });
    // Timeouts grow on a busy machine.
    expect(status.alarms.filter(({ kind }) => kind !== 'timeouts-grown')).toEqual([]);
    // The restarts above have therefore started from snapshots.
    expect(status.firstSlot).toBeGreaterThan(1);
  }
});
