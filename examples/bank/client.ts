/** A process that is not a replica: `node client.js ADDRESS...`. */
import { connect } from '@rsl/node';
import type { bank } from './bank.ts';

await using client = connect<typeof bank>({ addresses: process.argv.slice(2) });
const signal = AbortSignal.timeout(30_000);

if ((await client.queries.balance('alice')) === undefined) await client.commands.open('alice');
console.log(`alice has ${await client.commands.deposit({ id: 'alice', amount: 1n }, { signal })}`);
