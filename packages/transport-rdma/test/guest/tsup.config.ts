// One file for each program that the guest runs: an emulated processor takes minutes to compile the
// sources, and a third of a minute to find the files of a server.
import { defineConfig } from 'tsup';

export default defineConfig({
  entry: {
    guest: 'test/guest/main.ts',
    servers: '../../tools/e2e/rdma/servers.ts',
    'rsl-server': '../../apps/server/src/main.ts',
    // Where the log looks for it.
    'writer-thread': '../log-file/src/write/writer-thread.ts',
  },
  splitting: false,
  outDir: 'prebuilds',
  format: ['esm'],
  target: 'node20',
  silent: true,
  noExternal: [/.*/],
  define: { CONTRACTS: 'false' },
  // For what is CommonJS among the dependencies.
  banner: {
    js: [
      "import { createRequire as requireFrom } from 'node:module';",
      'const require = requireFrom(import.meta.url);',
    ].join('\n'),
  },
  esbuildOptions(options) {
    options.conditions = ['@rsl/source'];
    options.minifyWhitespace = true;
  },
});
