/** An esbuild plugin that embeds the instrumented Lua engine, with its licence notices. */
import type { Options } from 'tsup';
import { loadEngineBinary, readEngineFile } from './src/lua/engine-binary.ts';

export const embedLua: NonNullable<Options['esbuildPlugins']>[number] = {
  name: 'embed-lua',
  setup(build) {
    build.onLoad({ filter: /lua[\\/]engine-binary\.ts$/ }, () => {
      const notices = ['LICENSE', 'THIRD_PARTY_NOTICES.md'].map(readEngineFile).join('\n');
      const base64 = Buffer.from(loadEngineBinary()).toString('base64');
      const comment = `/*! ${notices.replaceAll('*/', '* /')} */`;
      const body = `${comment}\nreturn Buffer.from('${base64}', 'base64');`;
      return { contents: `export function loadEngineBinary() {\n${body}\n}` };
    });
  },
};
