/** Helpers for the tests of log inspection. */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import type { Ballot } from '@rsl/core';
import type { LogRecord, LogStore } from '@rsl/core/protocol';
import { expect } from 'vitest';
import { type InspectedRecord, inspectLog, type LogReport } from '../../src/inspect/index.ts';
import { append, openAndRecover, createTempDirectory } from '../fixture.ts';

export const segmentPath = (directory: string, n = 1): string =>
  path.join(directory, `${String(n).padStart(10, '0')}.log`);

/** Creates a cleanly closed log with these appends, and returns its directory. */
export async function createClosedLog(
  ...appends: readonly (readonly LogRecord[])[]
): Promise<string> {
  const directory = createTempDirectory();
  const { log } = await openAndRecover(directory);
  for (const records of appends) await append(log, records);
  await log.close();
  return directory;
}

export function modifyFile(file: string, modify: (bytes: Buffer) => void): void {
  const bytes = fs.readFileSync(file);
  modify(bytes);
  fs.writeFileSync(file, bytes);
}

/** Captures the contents and metadata of a directory and its files, except for access times. */
export function fingerprintDirectory(directory: string): string[] {
  const fingerprint = (file: string): string => {
    const { ctimeNs, ino, mode, mtimeNs, nlink, size } = fs.lstatSync(file, { bigint: true });
    const isFile = fs.lstatSync(file).isFile();
    const content = isFile ? createHash('sha256').update(fs.readFileSync(file)).digest('hex') : '';
    return `${file} ${ino} ${mode} ${nlink} ${size} ${mtimeNs} ${ctimeNs} ${content}`;
  };
  const names = fs.readdirSync(directory).sort();
  return [fingerprint(directory), ...names.map((name) => fingerprint(path.join(directory, name)))];
}

export interface InspectionResult {
  readonly report: LogReport;
  readonly records: InspectedRecord[];
  /** The file name and offset of each record. */
  readonly locations: string[];
}

/** Inspects a log that is not in use, and checks that the directory is unchanged afterwards. */
export async function inspectReadOnly(directory: string): Promise<InspectionResult> {
  const before = fingerprintDirectory(directory);
  try {
    return await inspectAndCollect(directory);
  } finally {
    expect(fingerprintDirectory(directory)).toEqual(before);
  }
}

async function inspectAndCollect(directory: string): Promise<InspectionResult> {
  const collected: InspectedRecord[] = [];
  const locations: string[] = [];
  const report = await inspectLog(directory, {
    visit: ({ file, records }) => {
      for (const entry of records) {
        locations.push(`${path.basename(file)} ${entry.offset}`);
        const { record } = entry;
        const isValue = record.kind === 'vote' || record.kind === 'decided';
        collected.push(
          isValue ? { ...entry, record: { ...record, value: record.value?.slice() } } : entry,
        );
      }
    },
  });
  return { report, records: collected, locations };
}

/**
 * Checks that `report` agrees with the open `log` and its recovered `records`. The promise is not
 * compared after a renewal, because a former incarnation's votes do not raise it.
 */
export function expectReportMatchesLog(
  report: LogReport,
  group: string,
  log: LogStore,
  records: readonly LogRecord[],
  position = log.info().position,
  incarnation: 'first' | 'later' = 'first',
): void {
  const { damaged, firstSlot, lastSlot, store } = log.info();
  const inspected = report.stores.find((candidate) => candidate.group === group);
  expect(inspected).toMatchObject({ store, firstSlot, lastSlot, position });
  expect(new Map(inspected?.lost.map(({ slot, ballot }) => [slot, ballot]))).toEqual(damaged);
  const last = <K extends LogRecord['kind']>(kind: K) =>
    records.findLast((r): r is Extract<LogRecord, { kind: K }> => r.kind === kind);
  const start = last('start');
  expect(inspected?.start).toEqual(start && { count: start.count, nonce: start.nonce });
  expect(inspected?.configuration).toEqual(last('configuration')?.membership);
  expect(inspected?.creation).toEqual(last('creation')?.membership);
  expect(inspected?.storeVersions).toEqual(last('store-versions')?.storeVersions ?? []);
  expect(inspected?.skippedSlots).toEqual(last('skipped-slots')?.slots ?? []);
  const decidedSlots = records.map((r) => (r.kind === 'decided-through' ? r.slot : 0));
  expect(inspected?.decidedThrough).toBe(Math.max(0, ...decidedSlots));
  if (incarnation === 'first') expect(inspected?.promise).toEqual(highestBallotOf(records));
}

const highestBallotOf = (records: readonly LogRecord[]): Ballot | undefined =>
  records
    .flatMap((r) => (r.kind === 'promise' ? [r.ballot] : r.kind === 'vote' ? [r.vote.ballot] : []))
    .toSorted((a, b) => a.round - b.round || a.proposer - b.proposer)
    .at(-1);
