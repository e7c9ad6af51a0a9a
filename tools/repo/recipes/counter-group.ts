/** Starts the one-member group that the commands of a recipe can call. */
import { ApplicationError, defineMachine, startNode } from '@rsl/node';
import { freePort } from '@rsl/fixtures/free-port.ts';

const machine = defineMachine({
  state: () => ({ count: 0 }),
  commands: {
    add: (state) => ++state.count,
    refuse(): void {
      throw new ApplicationError('refused', 'this command always refuses');
    },
  },
  queries: { count: (state) => state.count },
});

export async function withCounterGroup(
  dataDir: string,
  work: (address: string) => Promise<void>,
): Promise<void> {
  const address = `127.0.0.1:${await freePort()}`;
  const node = await startNode({ machine, id: 1, members: { 1: address }, dataDir });
  try {
    await node.createGroup();
    await work(address);
  } finally {
    await node.close();
  }
}
