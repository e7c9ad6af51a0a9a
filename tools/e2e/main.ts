/** `npm run e2e -- <name> [options]`: runs one end-to-end suite against the production build. */
import { exitWithUsageError } from './suite.ts';

/** Each suite's file and description. A suite runs when it is imported. */
const suites: Readonly<Record<string, readonly [file: string, description: string]>> = {
  torture: ['torture/main.ts', 'histories stay linearizable under kills, pauses and partitions'],
  faults: ['faults/main.ts', 'no write is lost in a failover, restart, migration, and so on'],
  bullmq: ['bullmq/faults.ts', 'no acknowledged BullMQ job is lost when the leader fails'],
  'bullmq-speed': ['bullmq/speed.ts', 'BullMQ completes a quarter as many jobs as on one Redis'],
  'mixed-versions': ['mixed-versions/main.ts', 'a group upgrades from the last version, and back'],
  soak: ['soak/main.ts', 'memory, descriptors and disk use level off in an hour with faults'],
  overload: [
    'overload/main.ts',
    'rsl-server and the library give results far above their capacity',
  ],
  'long-scripts': ['long-scripts.ts', 'the longest Lua scripts finish or are undone in time'],
  'worst-requests': [
    'worst-requests/main.ts',
    'the limits of rsl-server bound the costliest requests',
  ],
  combinations: ['combinations/main.ts', 'all stores, transports and optional parts work together'],
  demo: ['demo/main.ts', '`npm start` serves redis-cli, redis-benchmark, ioredis and node-redis'],
  deploy: ['deploy/main.ts', 'the images build, and run as the Compose and Kubernetes files say'],
  prometheus: ['prometheus/main.ts', 'the alerts and panels in deploy/ work with Prometheus'],
  windows: ['windows/main.ts', 'the README, the tutorial and rsl-server work under Wine'],
  'power-loss': ['power-loss/main.ts', 'acknowledged writes survive power cuts (VM)'],
  nvm: ['nvm/main.ts', 'logs on an emulated NVDIMM survive a machine crash (VM; --smoke)'],
  swap: ['swap/main.ts', 'a running group changes its log and its transport (VM; --no-vm)'],
  rdma: ['rdma/main.ts', 'the RDMA transport works over Soft-RoCE (VM; --smoke, --all)'],
  composed: ['composed/main.ts', 'examples/composed works with the NVM log and RDMA (VM)'],
};

const usage = [
  'usage: npm run e2e -- <name> [options]',
  ...Object.entries(suites).map(
    ([suiteName, [, description]]) => `  ${suiteName.padEnd(15)} ${description}`,
  ),
  'The options are described in docs/internals/torture.md.',
].join('\n');

// The name is removed from argv so that the suite parses only its own options.
const [name = ''] = process.argv.splice(2, 1);
const suite = Object.hasOwn(suites, name) ? suites[name] : undefined;
if (name === '--help' || process.argv.includes('--help')) console.log(usage);
else if (name === '') exitWithUsageError(usage);
else if (suite === undefined) exitWithUsageError(`There is no suite named "${name}".\n${usage}`);
else {
  try {
    await import(`./${suite[0]}`);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (String(code).startsWith('ERR_PARSE_ARGS')) exitWithUsageError(`${message}\n${usage}`);
    throw error;
  }
}
