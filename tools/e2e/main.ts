/** `npm run e2e -- <name> [options]`: runs one end-to-end suite against the production build. */
import { exitWithUsageError } from './suite.ts';

/** Each suite's file and description. A suite runs when it is imported. */
const suites: Readonly<Record<string, readonly [file: string, description: string]>> = {
  torture: ['torture/main.ts', 'histories stay linearizable under kills, pauses and partitions'],
  faults: ['faults/main.ts', 'no write is lost in a failover, restart, migration, and so on'],
  archive: ['archive/main.ts', 'a group is restored from a copy of its archive on an S3 server'],
  bullmq: ['bullmq/faults.ts', 'no acknowledged BullMQ job is lost when the leader fails'],
  'bullmq-speed': ['bullmq/speed.ts', 'BullMQ completes a quarter as many jobs as on one Redis'],
  'mixed-versions': ['mixed-versions/main.ts', 'a group upgrades from released commits, and back'],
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
  'postgres-mirror': ['postgres-mirror/main.ts', 'the example equals the state after any fault'],
  demo: ['demo/main.ts', '`npm start` serves redis-cli, redis-benchmark, ioredis and node-redis'],
  deploy: ['deploy/main.ts', 'the images build, and run as the Compose and Kubernetes files say'],
  prometheus: ['prometheus/main.ts', 'the alerts and panels in deploy/ work with Prometheus'],
  windows: ['windows/main.ts', 'the README, the tutorial and rsl-server work under Wine'],
  'power-loss': ['power-loss/main.ts', 'acknowledged writes survive power cuts (VM)'],
  nvm: ['nvm/main.ts', 'logs on an emulated NVDIMM survive a machine crash (VM)'],
  swap: ['swap/main.ts', 'a running group changes its log and its transport (VM)'],
  rdma: ['rdma/main.ts', 'the RDMA transport works over Soft-RoCE (VM)'],
  composed: ['composed/main.ts', 'examples/composed works with the NVM log and RDMA (VM)'],
};

const options = `arguments, with their defaults:
  torture         --seconds 30, --seed 1, --replicas 3, --build NAME, --snapshot-every-slots 50,
                  --lease MS:DRIFT, --tls, --no-partitions
  faults          failover, client-failover, restart, migrate, replace, catch-up, slow-links,
                  --rounds N, --per-second 2000, --commands 200000, --queue-ms 5000, --tls,
                  --isolation inline, --election-timeout-ms N
  bullmq          --jobs 50000, --faults 20, --timeout-ms 10000, --sentinel (Redis instead)
  bullmq-speed    --rounds 5, --jobs 10000, --adds 50, --workers 2, --concurrency 50
  mixed-versions  rsl-server, application, --short, --from REVISION
  soak            --minutes 60, --seed 1, --speed 1, --samples FILE
  overload        server, library, or a part of a run's name such as node/10x, --seconds 120
  long-scripts    --rounds 5
  worst-requests  parts of the requests' names, --heap-mib 0 --heap-mib 128
  combinations    a part of the combinations' names, --pairs (a sample with every pair)
  postgres-mirror --absence-seconds 600
  demo            --requests 100000
  windows         a part of the checks' names
  power-loss      --rounds 10, --seed 1
  nvm             --kills 3, --smoke
  swap            startReplica, startNode, --no-vm
  rdma            names of tests, --smoke, --all (also the slow tests), --address IP (no VM)
Suites with speed targets also take --check-speed. See docs/internals/testing.md.`;

const usage = [
  'usage: npm run e2e -- <name> [options]',
  ...Object.entries(suites).map(
    ([suiteName, [, description]]) => `  ${suiteName.padEnd(15)} ${description}`,
  ),
  options,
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
