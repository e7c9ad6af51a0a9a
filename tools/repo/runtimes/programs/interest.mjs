// A member whose results differ between Node and Bun. The parent calls it by message.
import { defineMachine, silentLogger, startNode } from '@rsl/node';
import { answerParent, describeError } from './answer-parent.mjs';

const machine = defineMachine({
  state: () => ({ balances: [] }),
  commands: {
    deposit(state, amount) {
      const balance = amount * 1.05 ** 10;
      return { index: state.balances.push(balance) - 1, balance };
    },
  },
  queries: { balances: (state) => state.balances },
});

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
