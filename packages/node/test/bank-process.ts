/**
 * One node of the bank as a process. It takes its options as JSON, and instructions on stdin. At
 * the end of stdin it closes the node, and relies on the process to exit by itself.
 */
import { createInterface } from 'node:readline';
import { bank } from '@rsl/fixtures/node/bank.ts';
import { connect, startNode } from '../src/index.ts';

const node = await startNode<typeof bank>({ ...JSON.parse(process.argv[2] ?? ''), machine: bank });
const client = connect<typeof bank>({ addresses: [node.clients?.address ?? ''] });

const instructions: Record<string, () => Promise<unknown>> = {
  /** Prints this node's own copy of the account, and the slots that its log no longer has. */
  async report() {
    const account = await node.queries.account('alice', { timeoutMs: 60_000 });
    return {
      balance: String(account?.balance),
      tags: [...(account?.tags ?? [])],
      openedAtMs: account?.openedAt.getTime(),
      isTruncated: node.status().firstSlot > 1,
    };
  },
  create: () => node.createGroup(),
  save: async () => (await node.snapshots.saveNow()) !== undefined,
  status: async () => (await client.status({ timeoutMs: 60_000 })).group,
};

for await (const line of createInterface(process.stdin))
  console.log(JSON.stringify(await instructions[line]?.()));
await client.close();
await node.close();
