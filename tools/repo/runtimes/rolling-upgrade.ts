/** Changes the runtime under a group whose results are the same on both, under load. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Alarm, StopVerdict } from '@rsl/core';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { ids, ProcessGroup } from './process-group.ts';

/** The ID of an order, and its position among all orders. */
type Order = [id: string, number: number];

interface LoadReport {
  readonly acknowledged: Order[];
  readonly failures: string[];
  readonly slowestMs: number;
}

const client = 0;
/** How many orders the client places between two restarts. */
const ordersPerStep = 200;

async function until(what: string, isDone: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + hangTimeoutMs;
  while (!(await isDone())) {
    assert.ok(performance.now() < endMs, `gave up waiting for ${what}`);
    await sleep(20);
  }
}

/** Three members and a remote client of programs/parcels.mjs. Each of them makes calls. */
class LoadedGroup extends ProcessGroup {
  readonly #reports: LoadReport[] = [];

  static async create(cwd: string): Promise<LoadedGroup> {
    return new LoadedGroup('parcels.mjs', cwd, await freePortRange(ids.length));
  }

  async startLoad(execPath: string, members = ids): Promise<void> {
    await this.fork(client, execPath);
    await this.call(client, 'connect', Object.values(this.members));
    for (const id of [client, ...members]) await this.call(id, 'startLoad');
  }

  async stopLoad(id: number): Promise<void> {
    const report = await this.call<LoadReport>(id, 'stopLoad');
    assert.deepEqual(report.failures, [], `calls have failed in process ${id}`);
    this.#reports.push(report);
  }

  async awaitOrders(): Promise<void> {
    const count = (): Promise<number> => this.call(client, 'acknowledgedCount');
    const target = (await count()) + ordersPerStep;
    await until('more orders', async () => (await count()) >= target);
  }

  /** As a deployment does: ask, drain the member's own calls, close it, and start it again. */
  async restart(id: number, execPath: string): Promise<void> {
    const canStop = async () => (await this.call<StopVerdict>(id, 'canStop')).canStop;
    await until(`member ${id} to be allowed to stop`, canStop);
    await this.stopLoad(id);
    await this.call(id, 'close');
    await this.start(id, execPath);
    await this.call(id, 'startLoad');
  }

  /** Waits until `members` hold their answers and say so, or do neither. */
  async awaitHolding(members: readonly number[], isHolding: boolean): Promise<void> {
    for (const id of members)
      await until(`member ${id} to ${isHolding ? 'hold' : 'release'} its answers`, async () => {
        const alarms = await this.call<Alarm[]>(id, 'alarms');
        const hasAlarm = alarms.some(({ kind }) => kind === 'runtimes-differ');
        return hasAlarm === isHolding && (await this.call(id, 'isHolding')) === isHolding;
      });
  }

  /** Ends the load, and checks the acknowledged orders, and their timers and effects. */
  async finish(members: readonly number[]): Promise<void> {
    for (const id of [client, ...members]) await this.stopLoad(id);
    const acknowledged = this.#reports.flatMap((report) => report.acknowledged);
    for (const id of members) {
      assert.deepEqual(new Map(await this.call<Order[]>(id, 'all')), new Map(acknowledged));
      const isDelivered = async () =>
        (await this.call(id, 'deliveredCount')) === acknowledged.length;
      await until('all deliveries', isDelivered);
    }
    const slowestMs = Math.round(Math.max(...this.#reports.map((report) => report.slowestMs)));
    console.log(`${acknowledged.length} orders, none failed; the slowest took ${slowestMs} ms`);
  }
}

/** `oldPath` and `newPath` are the paths of the executables. */
export async function checkRollingUpgrade(cwd: string, oldPath: string, newPath: string) {
  await (await LoadedGroup.create(cwd)).run(async (group) => {
    await group.create(() => oldPath);
    await group.startLoad(oldPath);
    for (const execPath of [newPath, oldPath]) {
      // One round restarts each member as early as `canStop` allows.
      for (const id of ids) {
        await group.restart(id, execPath);
        if (execPath === oldPath) continue;
        await group.awaitOrders();
        await group.awaitHolding(ids, id !== ids.at(-1));
      }
      await group.awaitOrders();
      await group.awaitHolding(ids, false);
    }
    await group.finish(ids);
  });
}

/** The others stop holding once the only member with another runtime is gone. */
export async function checkAbsentMember(cwd: string, oldPath: string, newPath: string) {
  await (await LoadedGroup.create(cwd)).run(async (group) => {
    await group.create((id) => (id === 3 ? newPath : oldPath));
    await group.startLoad(oldPath);
    await group.awaitHolding(ids, true);
    await group.awaitOrders();
    await group.stopLoad(3);
    await group.kill(3);
    await group.awaitHolding([1, 2], false);
    await group.awaitOrders();
    for (const id of [1, 2]) assert.equal(await group.call(id, 'isHolding'), false);
    await group.finish([1, 2]);
    // Nor do they hold after a crash of their own.
    await Promise.all([1, 2].map((id) => group.start(id, oldPath)));
    await group.startLoad(oldPath, [1, 2]);
    await group.awaitHolding([1, 2], false);
    await group.finish([1, 2]);
  });
}
