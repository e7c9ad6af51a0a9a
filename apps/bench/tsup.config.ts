import { defineConfig } from 'tsup';
import { createBuildConfig } from '../../tools/repo/build/tsup-preset.ts';

const entry = { main: 'src/main.ts', 'routed-tcp': 'src/scenarios/shared/routed-tcp.ts' };

export default defineConfig(createBuildConfig({ entry }));
