import { defineConfig } from 'tsup';
import { buildsOf } from '../../tools/repo/build/tsup-preset.ts';

const entry = { main: 'src/main.ts', 'routed-tcp': 'src/scenarios/shared/routed-tcp.ts' };

export default defineConfig(buildsOf({ entry, dts: false }));
