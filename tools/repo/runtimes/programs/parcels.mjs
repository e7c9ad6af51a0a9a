// A member or a client of parcels-machine.mjs, which orders, reads and watches.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, silentLogger, startNode } from '@rsl/node';
import { answerParent, describeError } from './answer-parent.mjs';
import { machine } from './parcels-machine.mjs';

let node;
let load;

function startLoad() {
  const report = { acknowledged: [], failures: [], slowestMs: 0 };
  const stop = new AbortController();
  const fail = (error) => void report.failures.push(describeError(error));
  async function order() {
    const [id, startMs] = [randomUUID(), performance.now()];
    const number = await node.commands.order(id);
    report.acknowledged.push([id, number]);
    report.slowestMs = Math.max(report.slowestMs, performance.now() - startMs);
    const read = await node.queries.numberOf(id);
    if (read !== number) throw new Error(`order ${number} reads as ${read}`);
  }
  async function keepOrdering() {
    while (!stop.signal.aborted)
      await order()
        .catch(fail)
        .then(() => sleep(5));
  }
  const orders = Promise.all(Array.from({ length: 4 }, keepOrdering));
  // Ends at the first value after the last order, so a watch that is stuck shows as a hang.
  async function watch() {
    const end = new AbortController();
    let [last, final] = [-1, Infinity];
    void orders.then(() => {
      final = report.acknowledged.reduce((max, [, number]) => Math.max(max, number), 0);
      if (last >= final) end.abort();
    });
    try {
      for await (const count of node.watch.orderCount(undefined, { signal: end.signal })) {
        if (count < last) throw new Error(`a watch went back from ${last} to ${count}`);
        if ((last = count) >= final) return;
      }
    } catch (error) {
      if (!end.signal.aborted) fail(error);
    }
  }
  const done = Promise.all([orders, watch()]);
  load = { report, stop: () => (stop.abort(), done.then(() => report)) };
}

answerParent({
  async start(options) {
    const effects = { deliver: (id, { commands }) => commands.delivered(id) };
    node = await startNode({ machine, effects, logger: silentLogger, ...options });
  },
  connect: (addresses) => void (node = connect({ addresses, logger: silentLogger })),
  createGroup: () => node.createGroup().then(() => {}),
  startLoad,
  acknowledgedCount: () => load.report.acknowledged.length,
  stopLoad: () => load.stop(),
  canStop: () => node.replica.canStop(),
  alarms: () => node.status().alarms,
  deliveredCount: () => node.queries.deliveredCount(),
  all: () => node.queries.all(),
  /** True if a slot that has just executed needs a confirmation. */
  async isHolding() {
    await node.replica.barrier({ atLeast: node.replica.executedThrough + 1 });
    return node.replica.confirm()?.then(() => true) ?? false;
  },
  close: () => node.close(),
});
