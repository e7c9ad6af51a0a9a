import type { LogStore, Port } from '@rsl/core/protocol';
import { NvmLogStore } from './nvm-log-store.ts';
import { resolveOptions, type NvmLogOptions } from './options.ts';

/** What `remoteNvmLog` takes: survives structured cloning. */
export interface NvmLogArguments {
  readonly path: string;
  readonly options: NvmLogOptions;
}

/** A log in the file `path`, which is made if it is not there; its folder must be. */
export function nvmLog(path: string, options: NvmLogOptions = {}): Port<LogStore> {
  const complete = resolveOptions(path, options);
  const file = import.meta.url.endsWith('.ts') ? './index.ts' : './index.js';
  return {
    open: (context) => NvmLogStore.open(path, complete, context),
    remote: {
      module: new URL(file, import.meta.url).href,
      name: 'remoteNvmLog',
      options: { path, options: { ...options } } satisfies NvmLogArguments,
    },
  };
}

/** The same again on another thread; see `Port.remote`. */
export const remoteNvmLog = ({ path, options }: NvmLogArguments): Port<LogStore> =>
  nvmLog(path, options);
