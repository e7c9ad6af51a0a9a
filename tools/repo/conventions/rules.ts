/** The rules that the tests in this folder enforce. Oxlint checks file sizes and import cycles. */
export const lineCharactersMax = 100;

/** The limit for src/ and each folder under it, not counting tests or subfolders. */
export const filesPerFolderMax = 25;

/** The workspace and third-party packages that each package may import. Tests may import more. */
export const allowedImports: Readonly<Record<string, readonly string[]>> = {
  'packages/addon': ['@rsl/core'],
  'packages/admin': [
    '@rsl/core',
    '@rsl/node',
    '@rsl/snapshot',
    '@rsl/transport-tcp',
    'esbuild', // Only in dashboard-bundle.ts, which the build replaces with its result.
    'prom-client',
    'valibot',
  ],
  'packages/bytes': [],
  'packages/cli': [
    '@rsl/admin',
    '@rsl/certificates',
    '@rsl/client',
    '@rsl/core',
    '@rsl/log-file',
    '@rsl/log-nvm',
    '@rsl/machine',
    '@rsl/node',
    '@rsl/platform',
    '@rsl/releases',
    '@rsl/snapshot',
    '@rsl/transport-tcp',
    'cli-progress',
    'commander',
    'pretty-bytes',
    'yaml',
  ],
  'packages/client': [
    '@rsl/bytes',
    '@rsl/contracts',
    '@rsl/core',
    '@rsl/machine',
    '@rsl/scheduling',
    '@rsl/transport-tcp',
  ],
  'packages/contracts': [],
  'packages/core': [
    '@rsl/bytes',
    '@rsl/contracts',
    '@rsl/scheduling',
    'fastest-levenshtein',
    'msgpackr',
  ],
  'packages/config-change': ['@rsl/contracts', '@rsl/core'],
  'packages/log-file': [
    '@rsl/bytes',
    '@rsl/contracts',
    '@rsl/core',
    '@rsl/platform',
    '@rsl/storage',
  ],
  'packages/log-nvm': [
    '@rsl/addon',
    '@rsl/contracts',
    '@rsl/core',
    '@rsl/platform',
    '@rsl/storage',
  ],
  'packages/machine': ['@rsl/bytes', '@rsl/contracts', '@rsl/core', '@rsl/scheduling', 'msgpackr'],
  'packages/node': [
    '@rsl/client',
    '@rsl/config-change',
    '@rsl/core',
    '@rsl/log-file',
    '@rsl/machine',
    '@rsl/platform',
    '@rsl/releases',
    '@rsl/snapshot',
    '@rsl/storage',
    '@rsl/transport-tcp',
    'valibot',
  ],
  'packages/releases': [
    '@rsl/core',
    '@rsl/machine',
    '@rsl/platform',
    '@rsl/storage',
    '@jridgewell/trace-mapping',
    'acorn',
    'acorn-walk',
    'esbuild',
    'eslint-scope',
    'globals',
  ],
  'packages/certificates': ['@peculiar/x509', 'reflect-metadata'],
  'packages/simulator': [
    '@rsl/bytes',
    '@rsl/client',
    '@rsl/contracts',
    '@rsl/core',
    '@rsl/log-file',
    '@rsl/machine',
    '@rsl/node',
    '@rsl/platform',
    '@rsl/releases',
    '@rsl/snapshot',
    '@rsl/testing',
    '@rsl/transport-tcp',
  ],
  'packages/state-sqlite': ['@rsl/core', '@rsl/machine', '@rsl/platform', 'better-sqlite3'],
  'packages/testing': [
    '@rsl/bytes',
    '@rsl/contracts',
    '@rsl/core',
    '@rsl/scheduling',
    '@rsl/storage',
  ],
  'packages/platform': [],
  'packages/scheduling': [],
  'packages/storage': ['@rsl/contracts', '@rsl/core', '@rsl/platform'],
  'packages/snapshot': ['@rsl/contracts', '@rsl/core', '@rsl/platform', '@rsl/storage'],
  'packages/peering': ['@rsl/contracts', '@rsl/core', '@rsl/scheduling'],
  'packages/transport-rdma': ['@rsl/addon', '@rsl/contracts', '@rsl/core', '@rsl/peering'],
  'packages/transport-tcp': ['@rsl/core', '@rsl/peering', 'birpc'],
  'apps/bench': [
    '@rsl/client',
    '@rsl/config-change',
    '@rsl/core',
    '@rsl/log-file',
    '@rsl/log-nvm',
    '@rsl/machine',
    '@rsl/node',
    '@rsl/server',
    '@rsl/simulator', // Optional.
    '@rsl/snapshot',
    '@rsl/state-sqlite', // Optional.
    '@rsl/testing',
    '@rsl/transport-rdma',
    '@rsl/transport-tcp',
    'better-sqlite3', // Only its types.
    'birpc',
    'commander',
    'etcd3', // Only in the scenarios, which are not published.
    'get-port',
    'hdr-histogram-js',
    'p-wait-for',
    'pg', // Only in the scenarios.
    'uplot',
    'zod',
  ],
  'apps/server': [
    '@rsl/admin',
    '@rsl/bytes',
    '@rsl/certificates',
    '@rsl/client',
    '@rsl/config-change',
    '@rsl/contracts',
    '@rsl/core',
    '@rsl/log-file',
    '@rsl/log-nvm',
    '@rsl/machine',
    '@rsl/node',
    '@rsl/peering', // Only for starting a helper process.
    '@rsl/platform',
    '@rsl/scheduling',
    '@rsl/snapshot',
    '@rsl/transport-rdma',
    '@rsl/transport-tcp',
    'cluster-key-slot',
    'commander',
    'functional-red-black-tree',
    'pino',
    'prom-client',
    'rsl',
    'wasmparser', // Only for engine-binary.ts, which the build replaces with its result.
  ],
};

/** These folders and their imports must be pure: time and randomness are passed as arguments. */
export const pureFolders = [
  'packages/config-change/src/protocol/',
  'packages/core/src/paxos/',
  'packages/snapshot/src/protocol/',
];

/** The packages that pure code may import, for contracts, message types and errors. */
export const pureImports = [
  '@rsl/contracts',
  '@rsl/core',
  '@rsl/core/internal',
  '@rsl/core/protocol',
];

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

/** The foundations of packages/core, which every folder above `ports` may import. */
const coreBase = [
  'api',
  'codec',
  'errors',
  'limits.ts',
  'options',
  'paxos',
  'ports',
  'sessions',
  'system',
];

/** The foundations of packages/machine, which every folder above `patches` may import. */
const machineBase = ['definition', 'guards', 'patches', 'state', 'values'];

/**
 * For each folder under a package's src/, the other folders and top-level files that it may import,
 * lowest layer first. Every folder needs an entry. A top-level file is restricted only if it has
 * one. Tests may import more.
 */
export const allowedFolderImports: Readonly<Record<string, Record<string, readonly string[]>>> = {
  'packages/core': {
    'limits.ts': [],
    paxos: ['limits.ts'],
    errors: ['paxos'],
    codec: ['errors', 'paxos'],
    sessions: ['codec', 'errors', 'paxos'],
    ports: ['codec', 'errors', 'limits.ts', 'paxos', 'sessions'],
    system: ['errors', 'ports'],
    api: ['codec', 'errors', 'limits.ts', 'paxos', 'ports', 'sessions', 'system'],
    options: coreBase,
    'boundary.ts': coreBase,
    metrics: coreBase,
    proposals: coreBase,
    lanes: coreBase,
    // The engine and the application know each other only through boundary.ts.
    engine: [...coreBase, 'boundary.ts', 'metrics'],
    calls: [...coreBase, 'boundary.ts', 'metrics', 'proposals'],
    application: [...coreBase, 'boundary.ts', 'calls', 'metrics', 'proposals'],
    worker: [...coreBase, 'application', 'boundary.ts', 'engine', 'metrics'],
    assembly: [
      ...coreBase,
      'application',
      'boundary.ts',
      'calls',
      'engine',
      'metrics',
      'proposals',
      'worker',
    ],
  },
  'packages/machine': {
    guards: [],
    values: ['guards'],
    definition: ['guards', 'values'],
    state: ['definition', 'guards', 'values'],
    patches: ['definition', 'guards', 'state', 'values'],
    releases: machineBase,
    work: [...machineBase, 'releases'],
    effects: [...machineBase, 'releases', 'work'],
    storage: [...machineBase, 'work'],
    codec: [...machineBase, 'releases', 'work'],
    multicalls: [...machineBase, 'codec', 'releases'],
    execution: [...machineBase, 'codec', 'effects', 'multicalls', 'releases', 'storage', 'work'],
    history: [...machineBase, 'define-machine.ts', 'execution', 'storage'],
    undo: [...machineBase, 'codec', 'execution', 'work'],
    testing: [
      ...machineBase,
      'codec',
      'define-machine.ts',
      'effects',
      'execution',
      'releases',
      'storage',
      'work',
    ],
  },
  'packages/admin': {
    'dashboard-data.ts': [],
    prometheus: ['api.ts'],
    http: ['api.ts', 'coalesce.ts', 'dashboard-data.ts', 'prometheus', 'readiness.ts'],
  },
  'packages/client': {
    protocol: [],
    client: ['protocol'],
    gateway: ['protocol'],
  },
  'packages/log-file': {
    format: [],
    read: ['format'],
    write: ['format', 'options.ts', 'read'],
    shared: ['format', 'options.ts', 'read', 'write'],
    inspect: ['format', 'read', 'write'],
  },
  'packages/peering': {
    connection: ['address.ts', 'options.ts'],
    link: ['address.ts', 'backoff.ts', 'connection'],
    transport: ['address.ts', 'backoff.ts', 'connection', 'host-lookup.ts', 'link', 'options.ts'],
  },
  'packages/releases': {
    copies: [],
    watchdog: ['copies'],
  },
  'packages/snapshot': {
    store: ['errors.ts', 'options.ts'],
    protocol: ['image-layout.ts', 'messages.ts', 'options.ts'],
    service: [
      'empty-state.ts',
      'errors.ts',
      'image-layout.ts',
      'restored-slots.ts',
      'messages.ts',
      'options.ts',
      'stream-content.ts',
    ],
    inspect: ['image-layout.ts', 'store'],
    archive: ['errors.ts', 'image-layout.ts', 'store', 'stream-content.ts'],
    offline: [
      'archive',
      'empty-state.ts',
      'errors.ts',
      'image-layout.ts',
      'restored-slots.ts',
      'inspect',
      'service',
      'store',
      'stream-content.ts',
    ],
  },
};
