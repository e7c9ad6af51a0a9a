/** `inspect snapshots`: prints the contents of a snapshot directory. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { isRslError } from '@rsl/core';
import { checkLoadable } from '@rsl/node/internal';
import {
  type InspectedDownload,
  type InspectedSnapshot,
  inspectSnapshots,
  type SnapshotsReport,
} from '@rsl/snapshot/inspect';
import type { BuiltInMachine } from '../backup/replay.ts';
import { sourceFilesOf } from '../common/offline-log.ts';
import { showOfflineProgress, withProgress } from '../common/progress.ts';
import { formatDamage, formatInUseWarning, formatMembership } from './format-common.ts';
import type { TextWriter } from './text-writer.ts';

export interface InspectSnapshotsOptions {
  readonly directory: string;
  readonly group?: string;
  readonly json: boolean;
  /** Read and verify the content, not just headers and footers. */
  readonly verify: boolean;
  readonly builtIn?: BuiltInMachine | undefined;
}

export async function printSnapshots(
  { builtIn, directory: data, group, json, verify }: InspectSnapshotsOptions,
  output: TextWriter,
): Promise<SnapshotsReport> {
  const inData = path.join(sourceFilesOf({ data, group }), 'snapshots');
  const directory = existsSync(inData) ? inData : data;
  const onProgress = (done: number, total: number): void =>
    showOfflineProgress({ kind: 'verifying', done, total });
  const report = await withProgress(async () =>
    addLoadFailures(await inspectSnapshots(directory, { verify, onProgress }), builtIn),
  );
  if (json) await output.writeLine(JSON.stringify({ kind: 'snapshots', ...report }));
  else for (const line of formatReport(report)) await output.writeLine(line);
  return report;
}

/** Reports a verified snapshot as damaged if it cannot be loaded. Throws RSL_INCOMPATIBLE. */
async function addLoadFailures(
  report: SnapshotsReport,
  builtIn: BuiltInMachine | undefined,
): Promise<SnapshotsReport> {
  const failures = new Map<string, string>();
  for (const { file, meta, verified } of report.snapshots) {
    if (verified !== true || meta?.slot === 0) continue;
    try {
      const options = { backup: file, onProgress: showOfflineProgress };
      await checkLoadable(options, builtIn?.().checker);
    } catch (error) {
      if (!existsSync(file)) continue; // A running replica has replaced the snapshot.
      if (!isRslError(error) || error.code === 'RSL_INCOMPATIBLE') throw error;
      failures.set(file, error.message);
    }
  }
  return {
    ...report,
    snapshots: report.snapshots.map((snapshot) =>
      failures.has(snapshot.file) ? { ...snapshot, verified: false } : snapshot,
    ),
    damage: [
      ...report.damage,
      ...Array.from(failures, ([file, problem]) => ({ file, offset: 0, problem })),
    ],
    damageCount: report.damageCount + failures.size,
  };
}

function* formatReport(report: SnapshotsReport): Generator<string> {
  const { quarantined, copies, directory, drafts, snapshots, usedBy } = report;
  yield `${directory}: committed snapshots: ${snapshots.length}`;
  if (usedBy !== undefined) yield formatInUseWarning(usedBy);
  for (const snapshot of snapshots) yield* formatSnapshot(snapshot);
  for (const copy of copies) yield formatPartialCopy(copy);
  for (const { file, fileBytes } of drafts) {
    yield `${path.basename(file)}  ${fileBytes} bytes, incomplete`;
  }
  if (quarantined !== undefined) {
    yield 'quarantined after failing verification:';
    yield* formatSnapshot(quarantined);
  }
  yield '';
  yield* formatDamage(report);
}

function* formatSnapshot(snapshot: InspectedSnapshot): Generator<string> {
  const { chunkBytes, file, fileBytes, group, meta, verified } = snapshot;
  const name = path.basename(file);
  if (meta === undefined) {
    yield `${name}  ${fileBytes} bytes, unreadable`;
    return;
  }
  const { bytes, digest, layout, membership, slot } = meta;
  const status = verified === undefined ? 'not verified' : verified ? 'verified' : 'damaged';
  yield `${name}  group ${JSON.stringify(group)}, slot ${slot}, ${bytes} bytes, ${status}`;
  yield `  SHA-256 ${digest}`;
  yield `  layout ${layout}, chunks of ${chunkBytes} bytes, ${fileBytes} bytes in the file`;
  yield `  configuration ${formatMembership(membership)}`;
}

function formatPartialCopy({ bytes, digest, file, fileBytes, slot }: InspectedDownload): string {
  const validNote = bytes === undefined ? '' : ` (${bytes} bytes of valid content)`;
  // Shorten `copy-<16-digit slot>-<digest>` by dropping the digest, which is printed separately.
  const name = `${path.basename(file).slice(0, 'copy-'.length + 16)}…`;
  return `${name}  partial copy, slot ${slot}, ${fileBytes} bytes${validNote}; SHA-256 ${digest}`;
}
