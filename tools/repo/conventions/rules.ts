/** The rules that source.test.ts enforces. Oxlint checks sizes and import cycles. */
export const lineCharactersMax = 100;

/** Which packages a package may import, from outside or from here. Tests may import more. */
export const allowedImports: Readonly<Record<string, readonly string[]>> = {
  'packages/addon': ['@rsl/core'],
  'packages/contracts': [],
  'packages/core': ['@rsl/contracts', 'msgpackr'],
  'packages/config-change': ['@rsl/contracts', '@rsl/core'],
  'packages/log-file': ['@rsl/contracts', '@rsl/core', '@rsl/storage'],
  'packages/log-nvm': ['@rsl/addon', '@rsl/contracts', '@rsl/core', '@rsl/storage'],
  'packages/storage': ['@rsl/core'],
  'packages/snapshot': ['@rsl/contracts', '@rsl/core', '@rsl/storage'],
  'packages/peering': ['@rsl/contracts', '@rsl/core'],
  'packages/transport-rdma': ['@rsl/addon', '@rsl/core', '@rsl/peering'],
  'packages/transport-tcp': ['@rsl/core', '@rsl/peering'],
  'apps/bench': [
    '@rsl/addon',
    '@rsl/core',
    '@rsl/log-file',
    '@rsl/log-nvm',
    '@rsl/server',
    '@rsl/snapshot',
    '@rsl/transport-rdma',
    '@rsl/transport-tcp',
    'birpc',
    'commander',
    'get-port',
    'hdr-histogram-js',
    'p-wait-for',
    'uplot',
  ],
  'apps/server': [
    '@rsl/config-change',
    '@rsl/contracts',
    '@rsl/core',
    '@rsl/log-file',
    '@rsl/log-nvm',
    '@rsl/snapshot',
    '@rsl/transport-rdma',
    '@rsl/transport-tcp',
    'commander',
    'pino',
  ],
};

/** For tests only, also inside the package that has them; and for what measures. */
export const testOnlyEntries = [
  '@rsl/core/conformance',
  '@rsl/core/simulator',
  '@rsl/core/testing',
];
export const benchmarkPackages: readonly string[] = ['apps/bench'];

/** All below them, and all that it imports, is pure: time and chance are arguments. */
export const pureFolders = [
  'packages/config-change/src/protocol/',
  'packages/core/src/paxos/',
  'packages/snapshot/src/protocol/',
];

/** What is pure may import of other packages: contracts, words and errors. */
export const pureImports = ['@rsl/contracts', '@rsl/core', '@rsl/core/protocol'];

export const impureNames: readonly string[] = [
  'Date',
  'process',
  'performance',
  'globalThis',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
];
