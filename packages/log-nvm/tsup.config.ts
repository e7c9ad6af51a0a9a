import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';

export default defineConfig(
  createBuildConfig({
    entry: { index: 'src/index.ts', remote: 'src/remote.ts', build: 'src/build.ts' },
    assets: { 'contracts.h': '../addon/src/contracts.h' },
  }),
);
