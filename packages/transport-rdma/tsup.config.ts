import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';

const entry = {
  index: 'src/index.ts',
  remote: 'src/remote.ts',
  build: 'src/build.ts',
  'probe-command': 'src/probe-command.ts',
};

const assets = { 'contracts.h': '../addon/src/contracts.h' };

export default defineConfig(createBuildConfig({ entry, assets }));
