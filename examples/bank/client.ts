/** A process that is not a replica: `node client.js [--certs DIRECTORY] ADDRESS...`. */
import { parseArgs } from 'node:util';
import { connect } from '@rsl/node';
import type { bank } from './bank.ts';
import { readTls } from './tls.ts';

const { values, positionals: addresses } = parseArgs({
  options: { certs: { type: 'string' } },
  allowPositionals: true,
});
const tls = readTls(values.certs, 'client-app');

await using client = connect<typeof bank>({ addresses, tls });
const signal = AbortSignal.timeout(30_000);

if ((await client.queries.balance('alice')) === undefined) await client.commands.open('alice');
console.log(`alice has ${await client.commands.deposit({ id: 'alice', amount: 1n }, { signal })}`);
