import { defaultTimings } from '@rsl/core';
import { snapshotOptions } from './snapshot-options.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

interface NumberOption {
  readonly flags: string;
  readonly min: number;
  readonly max: number;
  readonly defaultValue: number;
  readonly description: string;
}

/** Every number that `rsl-server start` takes: its range, and what it is unless given. */
export const numberOptions = {
  timeoutMs: {
    flags: '--timeout-ms <ms>',
    min: 1,
    max: 600_000,
    defaultValue: 10_000,
    description: 'how long a command is tried, leader changes included',
  },
  electionTimeoutMs: {
    flags: '--election-timeout-ms <ms>',
    min: 100,
    max: 60_000,
    defaultValue: defaultTimings.electionTimeoutMsMin,
    description: 'a leader may be silent for so long; the same on every replica',
  },
  maxConnections: {
    flags: '--max-connections <n>',
    min: 1,
    max: 65_536,
    defaultValue: 4_096,
    description: 'client connections at a time, of --client and of --session-listen each',
  },
  maxCommandBytes: {
    flags: '--max-command-bytes <n>',
    min: 1 * KiB,
    max: 1_000_000,
    defaultValue: 512 * KiB,
    description: 'bytes of one command or transaction; the same on every replica',
  },
  maxOutputBytes: {
    flags: '--max-output-bytes <n>',
    min: 64 * KiB,
    max: 256 * MiB,
    defaultValue: 64 * MiB,
    description: 'bytes of one reply; a connection that asks for more is closed',
  },
  stallMs: {
    flags: '--stall-ms <ms>',
    min: 100,
    max: 3_600_000,
    defaultValue: 60_000,
    description: 'a client that leaves half a command or its replies for so long is closed',
  },
  logBytes: {
    flags: '--log-bytes <n>',
    min: 32 * MiB,
    max: MiB * MiB,
    defaultValue: 256 * MiB,
    description: 'room in a new log on persistent memory, for good; a multiple of 4096',
  },
  window: {
    flags: '--window <slots>',
    min: 1,
    max: 128,
    defaultValue: 64,
    description: 'slots that a leader proposes ahead of the oldest undecided one',
  },
  batchCommands: {
    flags: '--batch-commands <n>',
    min: 1,
    max: 65_535,
    defaultValue: 8_192,
    description: 'proposals in one slot',
  },
  batchBytes: {
    flags: '--batch-bytes <n>',
    min: 1 * KiB,
    // Two of them, and what frames have besides, go into a frame of 8 MiB.
    max: 4 * MiB - 32 * KiB,
    defaultValue: 256 * KiB,
    description: 'bytes in one slot',
  },
  ...snapshotOptions,
} as const satisfies Record<string, NumberOption>;

export type NumberOptionName = keyof typeof numberOptions;
