/** Samples of the files in an archive's `log` folder. Together they are a small archive. */
import { sealBatch } from '@rsl/core/src/codec/batch.ts';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { noOp, zeroBallot } from '@rsl/core/src/protocol.ts';
import { encodeControl } from '@rsl/core/src/sessions/control.ts';
import * as files from '@rsl/snapshot/src/archive/archive-files.ts';
import { encodeLogFile, summarizeSlots } from '@rsl/snapshot/src/archive/publish-file.ts';
import { encodeBody, encodeSlotRun } from '@rsl/snapshot/src/archive/slot-run.ts';
import { ballot, membership } from '../../fuzz/stored-records.ts';
import { type Samples, samplesOf } from './sample.ts';

const release = '0123456789abcdef';
const batchOf = (timeMs: number, control: Parameters<typeof encodeControl>[0]) => {
  const header = { origin: 1, runId: 2, firstSequence: 3, isControl: true };
  return sealBatch(timeMs, ballot, [encodeSubBatch(header, [encodeControl(control)])]);
};
const switchBatch = batchOf(2_000, { kind: 'switch', number: 0, id: release, version: 1 });

export const sampleSlots = [
  { slot: 1, value: switchBatch, outcomes: 7, isSkipped: false, runtime: 'Node 20' },
  { slot: 2, value: noOp, outcomes: 2 ** 32 - 1, isSkipped: true, runtime: 'Node 20' },
  { slot: 3, value: batchOf(1_000, { kind: 'reset-time' }), outcomes: 0, isSkipped: false },
];

export function archiveSamples(): Samples {
  const identity = { group: membership.group, name: 'sample' };
  const source = { ...identity, membership, firstMembership: membership };
  const summary = summarizeSlots(sampleSlots, { timeMs: 0, ballot: zeroBallot });
  const header = { ...source, ...summary, firstSlot: 1, lastSlot: 3, writtenAtMs: 3_000 };
  const gap = { ...header, ...summarizeSlots([], summary.after), firstSlot: 4, lastSlot: 5 };
  const range = { startSlot: 0, lastSlot: 5, completeAtMs: 4_000 };
  const manifest = files.encodeManifest({
    ...identity,
    ...range,
    snapshots: [5],
    releases: [release],
  });
  return {
    ...samplesOf('archive file', {
      [files.logFileName(header)]: encodeLogFile(header, encodeBody(sampleSlots)),
      [files.logFileName(gap, /* isGap */ true)]: encodeLogFile(gap, new Uint8Array(0)),
      [files.manifestName(1)]: Buffer.from(manifest),
    }),
    ...samplesOf('archive reply', { run: encodeSlotRun({ ...source, slots: sampleSlots }) }),
  };
}
