/**
 * Bundles each guest program into one file. An emulated CPU takes minutes to compile the sources,
 * and 20 seconds just to resolve the modules of a server.
 */
import { readFileSync } from 'node:fs';
import { defineConfig } from 'tsup';
import { embedLua } from '../../../../apps/server/embed-lua.ts';

/** @rsl/admin loads prom-client from `node_modules`, which a bundle cannot reach. */
const embedPromClient: typeof embedLua = {
  name: 'embed-prom-client',
  setup(build) {
    const contents = "export const loadPromClient = () => require('prom-client');";
    build.onLoad({ filter: /load-prom-client\.ts$/ }, () => ({ contents }));
  },
};

/** Nor can the bundle of rsl-server find the package.json that holds its version. */
const embedServerManifest: typeof embedLua = {
  name: 'embed-server-manifest',
  setup(build) {
    build.onLoad({ filter: /server\/src\/version\.ts$/ }, ({ path }) => {
      const lookup = "createRequire(import.meta.url)('@rsl/server/package.json')";
      const contents = readFileSync(path, 'utf8').replace(lookup, "require('../package.json')");
      return { contents, loader: 'ts' };
    });
  },
};

export default defineConfig({
  entry: {
    guest: 'test/guest/main.ts',
    'own-device': 'test/guest/own-device.ts',
    servers: '../../tools/e2e/rdma/servers.ts',
    'rsl-server': '../../apps/server/src/main.ts',
    // The file log loads this from the directory of its own bundle.
    'writer-thread': '../log-file/src/write/writer-thread.ts',
  },
  splitting: false,
  outDir: 'prebuilds',
  format: ['esm'],
  target: 'node26',
  silent: true,
  noExternal: [/.*/],
  define: { CONTRACTS: 'false' },
  // The CommonJS dependencies need `require`.
  banner: {
    js: [
      "import { createRequire as requireFrom } from 'node:module';",
      'const require = requireFrom(import.meta.url);',
    ].join('\n'),
  },
  esbuildPlugins: [embedLua, embedPromClient, embedServerManifest],
  esbuildOptions(options) {
    options.conditions = ['@rsl/source'];
    options.minifyWhitespace = true;
  },
});
