import { defineConfig } from 'tsup';
import { buildsOf } from '../../tools/repo/build/tsup-preset.ts';

export default defineConfig(buildsOf({ entry: { index: 'src/index.ts' } }));
