import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';

export default defineConfig(
  createBuildConfig({
    entry: { index: 'src/index.ts', internal: 'src/internal.ts' },
    // Bundled, because its optional dependency has an install script, which users would have to
    // approve.
    bundle: ['msgpackr'],
  }),
);
