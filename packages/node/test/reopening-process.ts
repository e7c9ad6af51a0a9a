/**
 * Closes a node and a client while loops reopen their streams and watches forever. It takes the
 * node's options as JSON, and prints `closed`. Nothing but the loops could then keep it alive.
 */
import { connect, startNode } from '../src/index.ts';
import { mailer } from './mailer.ts';

const options = JSON.parse(process.argv[2] ?? '');
const node = await startNode<typeof mailer>({
  ...options,
  machine: mailer,
  effects: { send() {} },
});
await node.createGroup();
const client = connect<typeof mailer>({ addresses: [node.clients?.address ?? ''] });

type Open = (options: { signal?: AbortSignal; timeoutMs?: number }) => AsyncIterable<unknown>;
const patiently = { timeoutMs: 60_000 };
const sources: Open[] = [
  (extra) => node.executed({ from: 1, ...extra }),
  (extra) => node.watch.receipts(undefined, { ...patiently, ...extra }),
  (extra) => client.watch.receipts(undefined, { ...patiently, ...extra }),
];

async function reopen(open: Open, onItem: () => void): Promise<never> {
  for (;;) for await (const _ of open({})) onItem();
}

/** Each attempt fails at once, because its signal has aborted. */
async function reopenAfterErrors(open: Open): Promise<never> {
  for (const signal = AbortSignal.abort(); ;) {
    try {
      for await (const _ of open({ signal }));
    } catch {
      // Try again.
    }
  }
}

await Promise.all(sources.map((open) => new Promise<void>((done) => void reopen(open, done))));
for (const open of sources) void reopenAfterErrors(open);
await node.close();
await client.close();
console.log('closed');
