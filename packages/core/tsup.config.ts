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
      'client/index': 'src/client/index.ts',
      'conformance/index': 'src/conformance/index.ts',
      'simulator/index': 'src/simulator/index.ts',
      'testing/index': 'src/testing/index.ts',
    },
    // Bundled, so that core has no dependencies. msgpackr's optional one has an install script,
    // which users would have to approve.
    bundle: ['fastest-levenshtein', 'msgpackr'],
  }),
);
