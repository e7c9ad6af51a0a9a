/**
 * A node whose application uses up every file descriptor for a while. It takes its options as JSON,
 * and prints what happened as JSON.
 */
import { EventEmitter, once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { bank } from '@rsl/fixtures/node/bank.ts';
import { connect, startNode } from '../src/index.ts';

const patiently = { timeoutMs: 60_000 };
const events = new EventEmitter();
const logWaits = once(events, 'log-waits');
const cannotAccept = once(events, 'cannot-accept');
const warn = (_: object, message: string): void => {
  if (message.includes('cannot accept connections')) events.emit('cannot-accept');
  if (message.includes('waiting for a file descriptor')) events.emit('log-waits');
};
const logger = { debug() {}, info() {}, warn, error: warn };
const options = JSON.parse(process.argv[2] ?? '');
const node = await startNode<typeof bank>({ ...options, machine: bank, logger });
await node.createGroup();
await node.commands.open('alice', patiently);

const held: number[] = [];
function takeAllDescriptors(): void {
  try {
    for (;;) held.push(openSync('/dev/null', 'r'));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EMFILE') throw error;
  }
}
takeAllDescriptors();
// The log closes some descriptors of its own.
const taker = setInterval(takeAllDescriptors, 1);
const failedSave = await node.snapshots.saveNow().then(
  () => 'saved',
  ({ message }: Error) => message,
);
const tags = Array.from({ length: 10 }, (_, i) => `${i}`.repeat(100_000));
const writes = (async () => {
  for (const tag of tags) await node.commands.tag({ id: 'alice', tag }, patiently);
})();
await Promise.all([logWaits, cannotAccept]);
clearInterval(taker);
for (const descriptor of held) closeSync(descriptor);

await writes;
const isSaved = (await node.snapshots.saveNow()) !== undefined;
const client = connect<typeof bank>({ machine: bank, addresses: [node.clients?.address ?? ''] });
const account = await client.queries.account('alice', patiently);
console.log(JSON.stringify({ failedSave, isSaved, tags: account?.tags.size }));
await client.close();
await node.close();
