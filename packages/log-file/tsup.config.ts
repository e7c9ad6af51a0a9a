import { defineConfig } from 'tsup';
import { buildsOf } from '../../tools/repo/build/tsup-preset.ts';

export default defineConfig(
  buildsOf({
    entry: {
      index: 'src/index.ts',
      'inspect/index': 'src/inspect/index.ts',
      'writer-thread': 'src/writer-thread.ts',
    },
  }),
);
