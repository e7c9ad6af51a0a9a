/** A member for large-state.ts, which calls the functions in `calls` through IPC. */
import { join } from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { type MemberAddresses, startNode } from '@rsl/node';
import { SqliteStore } from '@rsl/state-sqlite';
import { accounts as machine } from './accounts.ts';

const [id = '', members = '', dataDir = ''] = process.argv.slice(2);
const patiently = { timeoutMs: 1_800_000 };
const delays = monitorEventLoopDelay();
delays.enable();
let heapBytesMax = 0;
const ballots = new Set<string>();
setInterval(() => (heapBytesMax = Math.max(heapBytesMax, process.memoryUsage().heapUsed)), 50);

const node = await startNode({
  machine,
  store: () => new SqliteStore(join(dataDir, 'accounts.sqlite')),
  id: Number(id),
  members: JSON.parse(members) as MemberAddresses,
  dataDir,
  snapshots: { keep: 1 },
  effects: { welcome: (name) => console.log(`welcome, ${name}`) },
});
node.on('leading', ({ ballot }) => ballots.add(JSON.stringify(ballot)));

const calls = {
  createGroup: () => node.createGroup(patiently),
  transfer: (to: number) => node.commands.transfer({ from: 1, to, amount: 1 }, patiently),
  backup: (directory: string) => node.backup(directory, patiently),
  add: (added: MemberAddresses) => node.members.change({ add: added }, patiently),
  /** Returns the number of accounts and the sum of their balances. */
  async audit() {
    let [accounts, total] = [0, 0];
    for (;;) {
      const page = await node.queries.balances(accounts, patiently);
      if (page.length === 0) return { accounts, total };
      accounts += page.length;
      for (const { balance } of page) total += balance;
    }
  },
  report: () => ({
    ballots: [...ballots],
    usage: {
      id: node.id,
      pauseMsMax: Math.round(delays.max / 1e6),
      heapMiBMax: Math.round(heapBytesMax / 2 ** 20),
      rssMiBMax: Math.round(process.resourceUsage().maxRSS / 1024),
    },
  }),
};
export type Calls = typeof calls;

process.on('message', ([number, name, argument]: [number, keyof Calls, never]) => {
  // An error ends the process, as an unhandled rejection.
  void Promise.resolve(calls[name](argument)).then((result) => process.send?.([number, result]));
});
process.on('disconnect', () => void node.close().then(() => process.exit()));
process.send?.([0]);
