/**
 * Module hooks for the thread that explores. They turn each private `#field` into an ordinary
 * `$field`, so that states can be compared without any help from the protocol's code. They can
 * also replace the text of one file, to apply a mutant.
 */
import { registerHooks } from 'node:module';
import type { HookOptions } from './run-job.ts';

const explored = /\/(packages\/[^/]+\/src|tools\/explorer\/model)\/.*\.ts$/;

export function registerSourceHooks({ exposesPrivateFields, replacement }: HookOptions): void {
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      if (!explored.test(url)) return loaded;
      const source =
        url === replacement?.url ? replacement.source : String(loaded.source as Buffer);
      if (!exposesPrivateFields) return { ...loaded, source };
      return { ...loaded, source: source.replaceAll(/(?<=[\s.*])#(?=[a-zA-Z_])/g, '$') };
    },
  });
}
