import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';

export default defineConfig(
  createBuildConfig({
    entry: {
      index: 'src/index.ts',
      'engine-thread': 'src/worker/engine-thread.ts',
      'remote-lanes': 'src/lanes/remote-lanes.ts',
      internal: 'src/internal.ts',
      protocol: 'src/protocol.ts',
    },
    // Bundled, so that core has no dependencies. msgpackr's optional one has an install script,
    // which users would have to approve.
    bundle: ['fastest-levenshtein', 'msgpackr'],
  }),
);
