/** Runs the LogStore conformance suite with a writer thread. Slow, because each open starts one. */
import { logStoreCases } from '@rsl/testing';
import { describe, test } from 'vitest';
import { fileLog } from '../../src/index.ts';
import { createContext, KiB, createTempDirectory } from '../fixture.ts';

describe('writer thread', () => {
  for (const { name, run } of logStoreCases) {
    test(name, () => {
      const directory = createTempDirectory();
      const options = { sync: 'thread', segmentBytes: 64 * KiB } as const;
      return run((owner) => fileLog(directory, options).open(createContext(owner)));
    });
  }
});
