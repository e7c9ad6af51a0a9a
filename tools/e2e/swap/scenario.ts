/** Follows docs/guide/swapping-parts.md with three processes, while a client keeps writing. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ReplicaStatus, silentLogger } from '@rsl/core';
import { connect } from '@rsl/node';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs, waitOptions } from '../../cluster/deadline.ts';
import type { journal } from '../combinations/journal.ts';
import { emulatedLinks } from '../vm/emulated-timings.ts';
import type { MemberOptions, Parts } from './member.ts';
import { MemberProcess } from './member-process.ts';

export const entries = ['startReplica', 'startNode'] as const;
const ids = [1, 2, 3];
/** Each member has a port for TCP and one for RDMA. */
export const portCount = 2 * ids.length;
/** The address of the Soft-RoCE device in the virtual machine. */
const rdmaHost = '10.9.0.1';
const pollIntervalMs = 500;

interface ScenarioOptions extends Pick<MemberOptions, 'entry' | 'pmemFolder'> {
  readonly firstPort: number;
}

/** Prints the result. The transport is swapped only in the virtual machine, which has a device. */
export async function checkSwaps(options: ScenarioOptions): Promise<'passed' | 'failed'> {
  const scenario = new Scenario(options);
  try {
    await scenario.create();
    await scenario.swapLogs();
    if (options.pmemFolder !== undefined) await scenario.swapTransports();
    console.log(`passed ${options.entry}: all ${await scenario.checkWrites()} writes were kept`);
    return 'passed';
  } catch (error) {
    console.log(`FAILED ${options.entry}:`, error);
    return 'failed';
  } finally {
    await scenario.close();
  }
}

class Scenario {
  readonly #options: ScenarioOptions;
  readonly #folder = mkdtempSync(join(tmpdir(), 'rsl-swap-'));
  readonly #members = new Map<number, { parts: Parts; process: MemberProcess }>();
  readonly #client;
  readonly #acknowledged: string[] = [];
  #writer = Promise.resolve();
  #isWriting = true;
  #writeFailure: unknown;

  constructor(options: ScenarioOptions) {
    this.#options = options;
    this.#client = connect<typeof journal>({
      addresses: ids.map((id) => this.#addressesOf(id, 'TCP').client),
      transport: options.pmemFolder === undefined ? {} : emulatedLinks,
      sessionTtlMs: hangTimeoutMs,
      logger: silentLogger,
    });
  }

  async create(): Promise<void> {
    await Promise.all(ids.map((id) => this.#start(id, { log: 'first files', transport: 'TCP' })));
    await this.#process(1).call('createGroup');
    this.#writer = this.#write().catch((error: unknown) => void (this.#writeFailure = error));
    // A replica keeps the slots after the older of its two snapshots.
    for (let saves = 0; saves < 2; saves++) {
      await this.#waitForWrite();
      for (const id of ids) await this.#process(id).call('saveSnapshot');
    }
    for (const id of ids) await this.#waitFor(id, 'a truncated log', (s) => s.firstSlot > 1);
  }

  async swapLogs(): Promise<void> {
    for (const id of ids) await this.#swapLog(id, 'NVM');
    // Members 1 and 3 return to the outdated logs that they left.
    for (const id of ids) await this.#swapLog(id, id === 2 ? 'second files' : 'first files');
  }

  async swapTransports(): Promise<void> {
    // The mistake of leaving out the first round: the peers have no RDMA yet.
    await this.#restart(1, { transport: 'RDMA' });
    await this.#checkNextMustStay(1);
    for (const id of ids) await this.#restart(id, { transport: 'RDMA and TCP' });
    await this.#process(2).call('storeAddresses');
    for (const id of ids) await this.#restart(id, { transport: 'RDMA' });
  }

  /** Returns the number of writes. */
  async checkWrites(): Promise<number> {
    for (const id of ids)
      await this.#waitFor(id, 'one failure to spare', (s) => s.health.failuresTolerated === 1);
    this.#isWriting = false;
    await this.#writer;
    assert.ifError(this.#writeFailure);
    for (const id of ids)
      assert.deepEqual(await this.#process(id).call('entries'), this.#acknowledged);
    return this.#acknowledged.length;
  }

  async close(): Promise<void> {
    this.#isWriting = false;
    await Promise.all([...this.#members.values()].map(({ process }) => process.kill()));
    await this.#client.close();
    rmSync(this.#folder, { recursive: true });
  }

  async #swapLog(id: number, log: Parts['log']): Promise<void> {
    await this.#restart(id, { log });
    await this.#checkNextMustStay(id);
    const status = await this.#waitFor(id, 'the alarm needs-renewal', ({ alarms }) =>
      alarms.some(({ kind }) => kind === 'needs-renewal'),
    );
    assert.equal(status.log.mode.startsWith('nvm'), log === 'NVM');
    await this.#checkNextMustStay(id);
    await this.#process(nextOf(id)).call('renew', id);
  }

  /** Restarts a member once it can be stopped. The group must accept a write while it is down. */
  async #restart(id: number, changed: Partial<Parts>): Promise<void> {
    const { parts, process } = this.#members.get(id) ?? assert.fail();
    const canStop = async () => (await this.#process(nextOf(id)).call('canStop', id)).canStop;
    await pWaitFor(canStop, waitOptions(`member ${id} to be stoppable`, pollIntervalMs));
    await process.call('close');
    await process.kill();
    await this.#waitForWrite();
    await this.#start(id, { ...parts, ...changed });
  }

  /** Waits for a write that begins after this call, and so not for the one in flight. */
  async #waitForWrite(): Promise<void> {
    const count = this.#acknowledged.length + 2;
    const hasWritten = (): boolean => {
      assert.ifError(this.#writeFailure);
      return this.#acknowledged.length >= count;
    };
    await pWaitFor(hasWritten, waitOptions(`write ${count}`, pollIntervalMs));
  }

  async #checkNextMustStay(swapped: number): Promise<void> {
    const verdicts = ids.map((id) => this.#process(id).call('canStop', nextOf(swapped)));
    for (const { canStop, message } of await Promise.all(verdicts)) assert.ok(!canStop, message);
  }

  async #start(id: number, parts: Parts): Promise<void> {
    const members = Object.fromEntries(
      ids.map((other) => [other, this.#addressesOf(other, parts.transport)]),
    );
    const options = { ...this.#options, ...parts, id, members, folder: this.#folder };
    const process = new MemberProcess(options);
    this.#members.set(id, { parts, process });
    await process.started;
    const runs = `member ${id} runs with ${parts.log} and ${parts.transport}`;
    console.log(`${options.entry}: ${runs}, after ${this.#acknowledged.length} writes`);
  }

  #addressesOf(id: number, transport: Parts['transport']) {
    const port = this.#options.firstPort + 2 * (id - 1);
    const tcp = `127.0.0.1:${port}`;
    return { tcp, client: tcp, ...(transport !== 'TCP' && { rdma: `${rdmaHost}:${port + 1}` }) };
  }

  #process(id: number): MemberProcess {
    return this.#members.get(id)?.process ?? assert.fail();
  }

  async #waitFor(id: number, description: string, isDone: (status: ReplicaStatus) => boolean) {
    const status = () => this.#process(id).call('status');
    const options = waitOptions(`${description} on member ${id}`, pollIntervalMs);
    await pWaitFor(async () => isDone(await status()), options);
    return status();
  }

  async #write(): Promise<void> {
    while (this.#isWriting) {
      const entry = `${this.#acknowledged.length}`;
      await this.#client.commands.append(entry, { timeoutMs: hangTimeoutMs });
      this.#acknowledged.push(entry);
    }
  }
}

const nextOf = (id: number): number => (id % ids.length) + 1;
