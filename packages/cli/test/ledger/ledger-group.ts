/** Processes that run the ledger on the production build, with default options and under load. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { rsl, rslJson } from '@rsl/fixtures/cli/run.ts';
import { spawnApp } from '@rsl/fixtures/node/app-process.ts';
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import {
  connect,
  createSnapshot,
  restoreBackup,
  type RslClient,
  silentLogger as logger,
} from '@rsl/node';
import { expect, onTestFinished } from 'vitest';
import * as ledger from './ledger.ts';

type Client = RslClient<typeof ledger.machine>;

export const three = [1, 2, 3];
export const eventually = { timeout: patiently.timeoutMs };
const callerCount = 64;
/** Each caller pauses between its calls, so that the load leaves CPU time for the rest. */
const pauseMs = 50;
const tsx = pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href;
const read = (file: string) => fs.readFileSync(join(import.meta.dirname, file), 'utf8');

export class LedgerGroup {
  readonly app = new TestApp();
  /** The ID of each acknowledged payment, in the order of execution. */
  readonly payments: number[] = [];
  readonly #hosts: TestGroup;
  readonly #processes = new Map<number, ReturnType<typeof spawnApp>>();
  #callCount = 0;
  #isLoaded = false;
  #load: Promise<unknown> = Promise.resolve();

  /** Starts three members with all accounts, and the load. */
  static async create(): Promise<LedgerGroup> {
    const group = new LedgerGroup(await TestGroup.create(4));
    group.app.write({ 'ledger.ts': read('ledger.ts'), 'server.ts': read('server.ts') });
    const { machine, openAccounts: edit } = ledger;
    const { location } = await createSnapshot({ dataDir: group.dataDir(1), machine, edit });
    for (const id of [2, 3]) await restoreBackup({ dataDir: group.dataDir(id), backup: location });
    await group.startAndCreate();
    await group.startLoad();
    return group;
  }

  private constructor(hosts: TestGroup) {
    this.#hosts = hosts;
    onTestFinished(() => void (process.exitCode = undefined)); // `rsl` sets it.
  }

  address = (id: number): string => this.#hosts.address(id);
  dataDir = (id: number): string => join(this.app.folder, `data-${id}`);

  /** Runs `rsl` with the addresses of the running nodes, and returns its output as JSON. */
  rsl(...args: string[]): Promise<unknown> {
    return rslJson(...args, `--address=${[...this.#processes.keys()].map(this.address).join()}`);
  }

  /** Returns the text of `rsl status`. */
  report(): Promise<string> {
    return rsl('status', `--address=${three.map(this.address).join()}`);
  }

  async start(id: number, ids = three): Promise<void> {
    const options = { id, members: this.#hosts.members(...ids), dataDir: this.dataDir(id) };
    const started = spawnApp(this.app, ['--import', tsx, 'server.ts'], options);
    this.#processes.set(id, started);
    await started.started();
  }

  async startAndCreate(): Promise<void> {
    await Promise.all(three.map((id) => this.start(id)));
    await this.rsl('create-group');
  }

  async kill(id: number): Promise<void> {
    await this.#processes.get(id)?.stop('SIGKILL');
    this.#processes.delete(id);
  }

  /** Kills a member once `rsl can-stop` has agreed. */
  async stopSafely(id: number): Promise<void> {
    expect(await this.rsl('can-stop', `${id}`, '--wait=60')).toMatchObject({ canStop: true });
    await this.kill(id);
  }

  /** Restarts the members one at a time, with `migrations` as the machine's `migrate`. */
  async deploy(migrations: string): Promise<void> {
    const source = read('ledger.ts').replace('migrate: {}', `migrate: ${migrations}`);
    this.app.write({ 'ledger.ts': source });
    for (const id of three) {
      await this.stopSafely(id);
      await this.start(id);
    }
  }

  /** Keeps calls open until `stopLoad`, which rejects if any of them has failed. */
  async startLoad(): Promise<void> {
    const { commands } = this.#connect([1, 2, 3, 4]);
    const call = async (): Promise<void> => {
      while (this.#isLoaded) {
        const id = (this.#callCount += 1);
        const index = (await commands.pay(id, patiently)) - 1;
        assert.equal(this.payments[index], undefined, `two payments have position ${index + 1}`);
        this.payments[index] = id;
        await setTimeout(pauseMs);
      }
    };
    this.#isLoaded = true;
    this.#load = Promise.all(Array.from({ length: callerCount }, call));
    this.#load.catch(() => {});
    await this.expectProgress();
  }

  async stopLoad(): Promise<void> {
    this.#isLoaded = false;
    await this.#load;
  }

  /** Waits until the group has acknowledged 500 more payments. */
  async expectProgress(): Promise<void> {
    const count = this.payments.length;
    const progress = expect.poll(() => this.payments.length, eventually);
    await Promise.race([this.#load, progress.toBeGreaterThan(count + 500)]);
  }

  /** Blocks the next node that downloads a snapshot, and expects progress in the meantime. */
  async expectProgressDuringDownload(begin: () => Promise<unknown>): Promise<void> {
    const paused = join(this.app.folder, 'paused');
    this.app.write({ pause: '' });
    const watch = async (): Promise<void> => {
      await expect.poll(() => fs.existsSync(paused), eventually).toBe(true);
      await this.expectProgress();
      fs.rmSync(paused);
    };
    await Promise.all([begin(), watch()]);
  }

  /** Ends the load, and expects every running node to hold exactly the acknowledged payments. */
  async expectPayments(): Promise<void> {
    await this.stopLoad();
    const model = ledger.createLedger();
    ledger.openAccounts(model);
    for (const id of this.payments) {
      assert.notEqual(id, undefined, 'a payment has executed twice, or without a caller');
      ledger.pay(model, id);
    }
    const { digestOf, digestPartCount: length } = ledger;
    const digests = Array.from({ length }, (_, part) => digestOf(model, part));
    const pending = Math.floor(model.paymentCount / ledger.paymentsPerTimer);
    const check = async (self: number): Promise<void> => {
      const client = this.#connect([self]);
      // A node that is behind may still be blocked by a migration.
      await expect.poll(() => client.queries.paymentCount(), eventually).toBe(model.paymentCount);
      for (const [part, digest] of digests.entries())
        expect(await client.queries.digest(part, patiently)).toBe(digest);
      expect(await client.status(patiently)).toMatchObject({ self, timers: [{ pending }] });
    };
    await Promise.all([...this.#processes.keys()].map(check));
  }

  /** A client of a single node stays with that node. */
  #connect(ids: readonly number[]): Client {
    const connectTo = ids.length === 1 ? 'any' : 'leader';
    const addresses = ids.map(this.address);
    const client = connect<typeof ledger.machine>({ addresses, connectTo, logger });
    onTestFinished(() => client.close());
    return client;
  }
}
