import type { Plugin } from 'esbuild';
import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';
import { files, libraries } from './src/http/dashboard-bundle.ts';

const inlineDashboard: Plugin = {
  name: 'inline-dashboard',
  setup(build) {
    const contents = `export const files = ${JSON.stringify(files)};`;
    build.onLoad({ filter: /dashboard-bundle\.ts$/ }, () => ({ contents }));
  },
};

export default defineConfig(
  createBuildConfig({
    entry: { index: 'src/index.ts' },
    bundle: libraries,
    esbuildPlugins: [inlineDashboard],
  }),
);
