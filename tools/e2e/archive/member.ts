/** Runs one member. Its arguments are the name of its release's file, and its options as JSON. */
import { startNode } from '@rsl/node';

const [release, options = ''] = process.argv.slice(2);
const { machine } = await import(`./${release}.ts`);
await startNode({ machine, ...JSON.parse(options) });
