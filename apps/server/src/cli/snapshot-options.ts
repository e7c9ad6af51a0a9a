import { defaultSaveOptions, defaultProtocolOptions } from '@rsl/snapshot';

const most = Number.MAX_SAFE_INTEGER;

/** When snapshots are saved, and what of the log stays: numbers that `rsl-server start` takes. */
export const snapshotOptions = {
  snapshotEverySlots: {
    flags: '--snapshot-every-slots <n>',
    min: 0,
    max: most,
    defaultValue: defaultSaveOptions.everySlots,
    description: 'save a snapshot after so many slots; 0: not for that reason',
  },
  snapshotEveryBytes: {
    flags: '--snapshot-every-bytes <n>',
    min: 0,
    max: most,
    defaultValue: defaultSaveOptions.everyBytes,
    description: 'and after so many bytes of commands; 0: not for that reason',
  },
  snapshotEveryMs: {
    flags: '--snapshot-every-ms <ms>',
    min: 0,
    max: 2 ** 40,
    defaultValue: defaultSaveOptions.everyMs,
    description: 'and after so long, if anything was executed; 0: not for that reason',
  },
  snapshotKeep: {
    flags: '--snapshot-keep <n>',
    min: 1,
    max: 64,
    defaultValue: defaultSaveOptions.keep,
    description: 'snapshots that stay, the newest',
  },
  snapshotBytesPerSecond: {
    flags: '--snapshot-bytes-per-second <n>',
    min: 0,
    max: most,
    defaultValue: defaultProtocolOptions.bytesPerSecondMax,
    description: 'of snapshots, given to all other replicas together; 0: no limit',
  },
  retainSlots: {
    flags: '--retain-slots <n>',
    min: 0,
    max: most,
    defaultValue: defaultProtocolOptions.retainSlots,
    description:
      'slots below the newest snapshot that stay in the log, for followers a little behind',
  },
  retainBytes: {
    flags: '--retain-bytes <n>',
    min: 0,
    max: most,
    defaultValue: defaultProtocolOptions.retainBytes,
    description: 'the same in bytes of commands; what is reached first counts',
  },
} as const;
