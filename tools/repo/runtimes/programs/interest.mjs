// A member whose results differ between Node and Bun. The parent calls it by message.
import { silentLogger, startNode } from '@rsl/node';
import { answerParent, describeError } from './answer-parent.mjs';
import { machine } from './interest-machine.mjs';

let node;
let stopped;
answerParent({
  async start(options) {
    node = await startNode({ machine, logger: silentLogger, ...options });
    stopped = new Promise((resolve) => node.on('error', (error) => resolve(describeError(error))));
  },
  createGroup: () => node.createGroup().then(() => {}),
  deposit: (amount) => node.commands.deposit(amount),
  balances: () => node.queries.balances(),
  saveNow: () => node.snapshots.saveNow(),
  stopped: () => stopped,
  close: () => node.close(),
});
