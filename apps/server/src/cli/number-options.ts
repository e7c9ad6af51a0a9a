/** The numeric options of `rsl-server start` and `join`, with their ranges and defaults. */
import { defaultTimings } from '@rsl/core';
import { defaultSnapshotsOptions } from '@rsl/snapshot';

const KiB = 1024;
const MiB = 1024 * KiB;

interface NumberOption {
  readonly flags: string;
  readonly min: number;
  readonly max: number;
  readonly defaultValue: number;
  readonly description: string;
}

export const numberOptions = {
  timeoutMs: {
    flags: '--timeout-ms <ms>',
    min: 1,
    max: 600_000,
    defaultValue: 10_000,
    description: 'how long to retry a command, including across leader changes',
  },
  electionTimeoutMs: {
    flags: '--election-timeout-ms <ms>',
    min: 100,
    max: 60_000,
    defaultValue: defaultTimings.electionTimeoutMsMin,
    description: 'least time without a leader before an election; the same on all replicas',
  },
  diskStallMs: {
    flags: '--disk-stall-ms <ms>',
    min: 1_000,
    max: 86_400_000,
    defaultValue: defaultTimings.diskStallMsMax,
    description: 'exit if a write to the log makes no progress for this long',
  },
  maxConnections: {
    flags: '--max-connections <n>',
    min: 1,
    max: 65_536,
    defaultValue: 4_096,
    description: 'maximum connections per listener (--client and --listen)',
  },
  maxCommandBytes: {
    flags: '--max-command-bytes <n>',
    min: 1 * KiB,
    max: 1_000_000,
    defaultValue: 1_000_000,
    description: 'maximum size of a command or transaction; use the same value on all replicas',
  },
  maxOutputBytes: {
    flags: '--max-output-bytes <n>',
    min: 64 * KiB,
    max: 256 * MiB,
    defaultValue: 64 * MiB,
    description: 'maximum size of a reply to a read; a larger one becomes an error',
  },
  tcpKeepalive: {
    flags: '--tcp-keepalive <seconds>',
    min: 0,
    max: 32_767, // The most that Linux accepts.
    defaultValue: 60,
    description: 'check that a silent Redis client still exists after this long (0 disables this)',
  },
  logBytes: {
    flags: '--log-bytes <n>',
    min: 32 * MiB,
    max: MiB * MiB, // 1 TiB
    defaultValue: 256 * MiB,
    description: 'fixed size of a new persistent-memory log; must be a multiple of 4096',
  },
  window: {
    flags: '--window <slots>',
    min: 1,
    max: 128,
    defaultValue: 64,
    description: 'how many slots the leader may propose ahead of the oldest undecided slot',
  },
  snapshotEverySlots: {
    flags: '--snapshot-every-slots <n>',
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    defaultValue: defaultSnapshotsOptions.everySlots,
    description: 'save a snapshot after this many slots (0 disables this trigger)',
  },
  snapshotEveryBytes: {
    flags: '--snapshot-every-bytes <n>',
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    defaultValue: defaultSnapshotsOptions.everyBytes,
    description: 'save a snapshot after this many bytes of commands (0 disables this trigger)',
  },
  snapshotEveryExecutionMs: {
    flags: '--snapshot-every-execution-ms <ms>',
    min: 0,
    max: 2 ** 40,
    defaultValue: defaultSnapshotsOptions.everyExecutionMs,
    description: 'save a snapshot after executing commands for this long (0 disables this trigger)',
  },
  snapshotKeep: {
    flags: '--snapshot-keep <n>',
    min: 1,
    max: 64,
    defaultValue: defaultSnapshotsOptions.keep,
    description: 'number of snapshots to retain',
  },
  snapshotAlarmBytes: {
    flags: '--snapshot-alarm-bytes <n>',
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    defaultValue: defaultSnapshotsOptions.alarmBytes,
    description: 'raise an alarm while the newest snapshot exceeds this size (0 disables this)',
  },
  snapshotBytesPerSecond: {
    flags: '--snapshot-bytes-per-second <n>',
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    defaultValue: defaultSnapshotsOptions.bytesPerSecondMax,
    description: 'total rate limit for sending snapshots to other replicas (0 means unlimited)',
  },
  retainSlots: {
    flags: '--retain-slots <n>',
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    defaultValue: defaultSnapshotsOptions.retainSlots,
    description: 'log slots to retain before the newest snapshot, for lagging followers',
  },
  retainBytes: {
    flags: '--retain-bytes <n>',
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    defaultValue: defaultSnapshotsOptions.retainBytes,
    description: 'like --retain-slots, in bytes of commands; the limit that retains less applies',
  },
} as const satisfies Record<string, NumberOption>;

export type NumberSettings = Readonly<Record<keyof typeof numberOptions, number>>;
