// Starts a node with the options in the argument, and prints `started` or the error code.
import { readdirSync } from 'node:fs';
import { silentLogger } from '@rsl/core';
import { startNode } from '@rsl/node';
import { stock } from './stock.mjs';

const { isImpostor, ...options } = JSON.parse(process.argv[2]);
// On Node, a member would refuse to start with a key that does not fit its certificate.
if (isImpostor) process.versions.bun = '1.5.0';
const isFirstRun = readdirSync(options.dataDir).length === 0;
try {
  const node = await startNode({ ...options, machine: stock, logger: silentLogger });
  if (isFirstRun) await node.createGroup();
  console.log('started');
} catch (error) {
  console.log(error.code);
}
