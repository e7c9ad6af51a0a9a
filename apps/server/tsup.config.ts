import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';
import { embedLua } from './embed-lua.ts';

export default defineConfig(
  createBuildConfig({
    entry: { main: 'src/main.ts', 'codec/index': 'src/codec/index.ts' },
    esbuildPlugins: [embedLua],
  }),
);
