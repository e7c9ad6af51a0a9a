/** Refuses a log from a later RSL version, before anything in its directory is changed. */
import fs from 'node:fs';
import { isRslError } from '@rsl/core';
import { identityFile, listDirectory, parseIdentity, segmentFile } from './directory.ts';
import { readFirstBlock, readSegmentHeader } from './segment-header.ts';

/**
 * Throws RSL_INCOMPATIBLE if the identity file or a segment has a newer format. Only reads, and
 * needs no lock. Ignores all other problems, which the caller finds when it opens the log.
 */
export function checkLogFormat(directory: string): void {
  const identity = identityFile(directory);
  tryRead(() => parseIdentity(fs.readFileSync(identity, 'utf8'), identity));
  for (const sequence of tryRead(() => listDirectory(directory).segments) ?? []) {
    const file = segmentFile(directory, sequence);
    tryRead(() => readSegmentHeader(readFirstBlock(file).block, file));
  }
}

function tryRead<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isRslError(error, 'RSL_INCOMPATIBLE')) throw error;
    return undefined;
  }
}
