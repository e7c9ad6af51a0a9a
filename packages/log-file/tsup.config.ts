import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';

export default defineConfig(
  createBuildConfig({
    entry: {
      index: 'src/index.ts',
      internal: 'src/internal.ts',
      remote: 'src/remote.ts',
      'inspect/index': 'src/inspect/index.ts',
      'writer-thread': 'src/write/writer-thread.ts',
    },
  }),
);
