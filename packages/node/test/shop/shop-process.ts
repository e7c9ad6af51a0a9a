/** Runs the only member of a shop until it is killed. Its argument holds its options as JSON. */
import { startNode } from '../../src/index.ts';
import { adding, shopWith, withAdd } from './shop.ts';

const { amount, ...options } = JSON.parse(process.argv[2] ?? '');
const node = await startNode({ ...options, machine: shopWith(withAdd(adding(() => amount))) });
if (node.status().configuration === 0) await node.createGroup();
