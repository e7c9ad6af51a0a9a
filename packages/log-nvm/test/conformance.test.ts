import { failingLogStoreCases, fullLogStoreCases, logStoreCases } from '@rsl/core/conformance';
import { describe, test } from 'vitest';
import { nvmLog } from '../src/index.ts';
import { type NativeLog, openNativeLog } from '../src/native-log.ts';
import { NvmLogStore } from '../src/nvm-log-store.ts';
import { completeOptions, type NvmLogOptions } from '../src/options.ts';
import { contextOf, MiB, temporaryFile, withCommit } from './stage.ts';

const modes: Record<string, NvmLogOptions> = {
  'taken for persistent memory': { assumePmem: true, bytes: 16 * MiB },
  'synced by another thread': { bytes: 16 * MiB },
};

for (const [mode, options] of Object.entries(modes)) {
  describe(mode, () => {
    for (const { name, run } of logStoreCases) {
      test(name, () => {
        const file = temporaryFile();
        return run(() => nvmLog(file, options).open(contextOf()));
      });
    }

    for (const { name, run } of failingLogStoreCases) {
      test(name, () =>
        run(async () => {
          let isFailing = false;
          const file = temporaryFile();
          const complete = completeOptions(file, options);
          const log = await NvmLogStore.open(file, complete, contextOf(), (path, assume) => {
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
          const log = await nvmLog(temporaryFile(), { ...options, bytes: MiB }).open(contextOf());
          // It has the room that it was made with, until something is forgotten.
          return { log, fill: () => {}, free: () => log.truncate(log.info().lastSlot) };
        }),
      );
    }
  });
}
