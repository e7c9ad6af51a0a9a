// Starts a node with the options in the argument, and prints `started` or the error code.
import { silentLogger } from '@rsl/core';
import { startNode } from '@rsl/node';
import { stock } from './stock.mjs';

await startNode({ ...JSON.parse(process.argv[2]), machine: stock, logger: silentLogger }).then(
  () => console.log('started'),
  (error) => console.log(error.code),
);
