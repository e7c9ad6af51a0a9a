import { failingLogStoreCases, fullLogStoreCases, logStoreCases } from '@rsl/core/conformance';
import { describe, test } from 'vitest';
import { nvmLog } from '../src/index.ts';
import { type NativeLog, openNativeLog } from '../src/native-log.ts';
import { NvmLogStore } from '../src/nvm-log-store.ts';
import { resolveOptions, type NvmLogOptions } from '../src/options.ts';
import { createContext, MiB, createTempFilePath, withCommit } from './fixture.ts';

const modes: Record<string, NvmLogOptions> = {
  'taken for persistent memory': { assumePmem: true, bytes: 16 * MiB },
  'synced by another thread': { bytes: 16 * MiB },
};

for (const [mode, options] of Object.entries(modes)) {
  describe(mode, () => {
    for (const { name, run } of logStoreCases) {
      test(name, () => {
        const file = createTempFilePath();
        return run(() => nvmLog(file, options).open(createContext()));
      });
    }

    for (const { name, run } of failingLogStoreCases) {
      test(name, () =>
        run(async () => {
          let isFailing = false;
          const file = createTempFilePath();
          const complete = resolveOptions(file, options);
          const log = await NvmLogStore.open(file, complete, createContext(), (path, assume) => {
            const native = openNativeLog(path, assume);
            const commit: NativeLog['commit'] = (...given) => {
              if (!isFailing) return native.commit(...given);
              const done = given[6];
              if (done === undefined) return 'failed';
              setImmediate(() => done('failed'));
              return undefined;
            };
            return withCommit(native, commit);
          });
          return { log, fail: () => void (isFailing = true) };
        }),
      );
    }

    for (const { name, run } of fullLogStoreCases) {
      test(name, () =>
        run(async () => {
          const log = await nvmLog(createTempFilePath(), { ...options, bytes: MiB }).open(
            createContext(),
          );
          // It has the room that it was made with, until something is forgotten.
          return { log, fill: () => {}, free: () => log.truncate(log.info().lastSlot) };
        }),
      );
    }
  });
}
