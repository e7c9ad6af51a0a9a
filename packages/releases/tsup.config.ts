import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';

export default defineConfig(
  createBuildConfig({
    entry: {
      index: 'src/index.ts',
      internal: 'src/internal.ts',
      'watchdog-thread': 'src/watchdog/watchdog-thread.ts',
    },
    assets: { 'inserted-checks.txt': 'src/copies/inserted-checks.ts' },
  }),
);
