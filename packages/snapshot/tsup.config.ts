import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';

export default defineConfig(
  createBuildConfig({
    entry: {
      index: 'src/index.ts',
      remote: 'src/remote.ts',
      'archive/index': 'src/archive/index.ts',
      'inspect/index': 'src/inspect/index.ts',
      'offline/index': 'src/offline/index.ts',
    },
  }),
);
