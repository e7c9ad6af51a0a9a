/** Tests the flags with which a log opens its files (segments) on Linux. */
import fs from 'node:fs';
import { expect, test } from 'vitest';
import {
  append,
  createTempDirectory,
  KiB,
  openAndRecover,
  range,
  vote,
  writers,
} from '../fixture.ts';

const { O_DSYNC, O_RDWR } = fs.constants;

/** Returns the flags of each segment in `directory` that this process has open for writing. */
function readSegmentFlags(directory: string): number[] {
  const allFlags = fs.readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const file = fs.readlinkSync(`/proc/self/fd/${fd}`);
      if (!file.startsWith(`${directory}/`) || !file.endsWith('.log')) return [];
      const info = fs.readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8');
      return [Number.parseInt(/flags:\s+(\d+)/.exec(info)?.[1] ?? '', 8)];
    } catch {
      return []; // The descriptor that readdirSync used is already closed.
    }
  });
  return allFlags.filter((flags) => (flags & O_RDWR) !== 0);
}

test.for(['thread', 'inline'] as const)(
  'the %s writer opens every segment with O_DSYNC (S1)',
  async (kind, { skip }) => {
    skip(!fs.existsSync('/proc/self/fdinfo'), 'needs /proc');
    const directory = createTempDirectory();
    const { log } = await openAndRecover(directory, { segmentBytes: 256 * KiB, ...writers[kind] });
    for (const slot of range(1, 4)) {
      expect(readSegmentFlags(directory).map((flags) => flags & O_DSYNC)).toEqual([O_DSYNC]);
      await append(log, [vote(slot, 1, 200 * KiB)]);
    }
    await log.close();
  },
);
