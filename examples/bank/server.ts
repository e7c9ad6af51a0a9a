/** Every machine runs `node server.js [--create-group] [--certs DIRECTORY] ID ADDRESS...`. */
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { startNode } from '@rsl/node';
import { bank } from './bank.ts';
import { readTls } from './tls.ts';

const { values, positionals } = parseArgs({
  options: { certs: { type: 'string' }, 'create-group': { type: 'boolean' } },
  allowPositionals: true,
});
const [id = '', first = '', second = '', third = '', fourth] = positionals;
const terminated = once(process, 'SIGTERM');

await using node = await startNode({
  machine: bank,
  id: Number(id),
  members: { 1: first, 2: second, 3: third, ...(fourth && { 4: fourth }) },
  dataDir: `data/${id}`,
  tls: readTls(values.certs, `member-${id}`),
  // A leadership transfer must finish within this time, so allow for slow or shared disks.
  timings: { electionTimeoutMsMin: 1_000 },
});
node.once('leading', ({ signal }) => runCronJobs(signal));
if (values['create-group']) await node.createGroup(); // Only once for each group.

// Only a member can add a server. Adding one that the group already has does nothing.
if (fourth && node.id === 1) {
  await node.members.add({ 4: fourth });
  // Whichever member leads hands over to another one, without failing any command.
  await node.transferLeadership();
}

// Each server deposits into its own account at every start.
const account = `server-${id}`;
if ((await node.queries.balance(account)) === undefined) await node.commands.open(account);
const balance: bigint = await node.commands.deposit({ id: account, amount: 5n });
const alice = await node.queries.balance('alice', { consistency: 'local' });
console.log(`${account} has ${balance}, alice has ${alice ?? 'no account'}`);

// `await using` closes the node at the end of the file, so wait here for as long as it should run.
await terminated;
await node.snapshots.saveNow();

/** Work that only the leader does. `signal` aborts when this node stops being the leader. */
function runCronJobs(signal: AbortSignal): void {
  const timer = setInterval(() => console.log(`${node.members.list().length} members`), 3_600_000);
  signal.addEventListener('abort', () => clearInterval(timer));
}
