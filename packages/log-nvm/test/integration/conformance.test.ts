/**
 * Runs the LogStore conformance suite in both commit modes, or else on the real persistent memory
 * in the directory RSL_NVM_DIRECTORY.
 */
import { withInternalOptions } from '@rsl/core/internal';
import { failingLogStoreCases, fullDiskLogCases, logStoreCases } from '@rsl/testing';
import { describe, test } from 'vitest';
import { nvmLog } from '../../src/index.ts';
import { type NativeLog, openNativeLog } from '../../src/native-log.ts';
import { NvmLogStore } from '../../src/nvm-log-store.ts';
import { resolveOptions, type NvmLogOptions } from '../../src/options.ts';
import { createContext, MiB, createTempFilePath, withCommit } from '../fixture.ts';

const directory = process.env['RSL_NVM_DIRECTORY'];
const modes: Record<string, NvmLogOptions> =
  directory === undefined
    ? {
        'persistent memory (assumed)': withInternalOptions({ assumePmem: true, bytes: 16 * MiB }),
        'fdatasync fallback': { bytes: 16 * MiB },
      }
    : { 'persistent memory': { requirePmem: true, bytes: 16 * MiB } };

for (const [mode, options] of Object.entries(modes)) {
  describe(mode, () => {
    for (const { name, run } of logStoreCases) {
      test(name, () => {
        const file = createTempFilePath(directory);
        return run((owner) =>
          nvmLog(file, { ...options, allowMemoryStorage: true }).open(createContext(owner)),
        );
      });
    }

    for (const { name, run } of failingLogStoreCases) {
      test(name, () =>
        run(async () => {
          let isFailing = false;
          const file = createTempFilePath(directory);
          const resolved = resolveOptions(file, options);
          const log = await NvmLogStore.open(
            file,
            resolved,
            createContext(),
            (path, assumePmem) => {
              const native = openNativeLog(path, assumePmem);
              const commit: NativeLog['commit'] = (...args) => {
                if (!isFailing) return native.commit(...args);
                const done = args[6];
                if (done === undefined) return 'failed';
                setImmediate(() => done('failed'));
                return undefined;
              };
              return withCommit(native, commit);
            },
          );
          return { log, fail: () => void (isFailing = true) };
        }),
      );
    }

    for (const { name, run } of fullDiskLogCases) {
      test(name, () =>
        run(async () => {
          const log = await nvmLog(createTempFilePath(directory), {
            ...options,
            allowMemoryStorage: true,
            bytes: MiB,
          }).open(createContext());
          // The capacity is fixed, so the log fills up by itself and only truncation frees space.
          return { log, fill: () => {}, free: () => log.truncate(log.info().lastSlot) };
        }),
      );
    }
  });
}
