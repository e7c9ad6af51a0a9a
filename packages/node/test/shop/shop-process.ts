/** Runs the only member of a shop until it is killed. Its argument holds its options as JSON. */
import { startNode } from '../../src/index.ts';
import { shopWith } from './shop.ts';

const node = await startNode({ ...JSON.parse(process.argv[2] ?? ''), machine: shopWith({}) });
await node.createGroup();
