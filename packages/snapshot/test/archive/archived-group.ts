/** A group without consensus, whose slots and snapshots a test puts into an archive. */
import fs from 'node:fs';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import { defaultLimits, type Membership } from '@rsl/core';
import { createStopValue, membershipAfterStop } from '@rsl/core/internal';
import { encodeCheckedJson, OutcomeCollector, type Value } from '@rsl/core/protocol';
import { LocalReplicatedState } from '@rsl/core/src/application/replicated-state.ts';
import { StateMachineRunner } from '@rsl/core/src/application/state-machine-runner.ts';
import { sealBatch } from '@rsl/core/src/codec/batch.ts';
import { recordedChecksumOf } from '@rsl/core/src/codec/recorded-outcomes.ts';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { ProposalQueue } from '@rsl/core/src/proposals/proposal-queue.ts';
import { encodeControl } from '@rsl/core/src/sessions/control.ts';
import { onTestFinished } from 'vitest';
import {
  type ArchivedSlot,
  type ArchiveWriter,
  openArchive,
  openArchiveWriter,
} from '../../src/archive/index.ts';
import { imageLayout } from '../../src/image-layout.ts';
import { replay, type ReplayOptions } from '../../src/offline/index.ts';
import { openSnapshotFile } from '../../src/store/open-snapshot-file.ts';
import { writeSnapshot } from '../../src/offline/write-snapshot.ts';
import { KeyValueMachine } from '../key-value-machine.ts';
import { membershipOf } from '../offline/decided-log.ts';
import { createTempDirectory } from '../store-fixture.ts';

export const startMs = Date.UTC(2020, 0, 1);
export const hourMs = 3_600_000;
const origin = { origin: 9, runId: 1, firstSequence: 1 };

export class ArchivedGroup {
  readonly directory = createTempDirectory();
  readonly machine = new KeyValueMachine();
  readonly runner = new StateMachineRunner(
    this.machine,
    1,
    new ProposalQueue({ self: 1, runId: 1, limits: defaultLimits }),
  );
  readonly state = new LocalReplicatedState(this.runner, this.machine);
  /** The entries of the machine after each slot. */
  readonly states = new Map<number, string[]>();
  pending: ArchivedSlot[] = [];
  membership: Membership;
  writer!: ArchiveWriter;
  readonly group: string;

  constructor(group: string) {
    this.group = group;
    this.membership = membershipOf(group);
  }

  static async open(group = 'feedfacefeedface') {
    const archived = new ArchivedGroup(group);
    archived.writer = await archived.openWriter();
    onTestFinished(() => archived.writer.close().catch(() => {}));
    return archived;
  }

  openWriter = () => openArchiveWriter(this.directory, { group: this.group, name: 'tested' });

  get slot() {
    return this.runner.executedThrough;
  }

  execute(value: Value) {
    const slot = this.slot + 1;
    this.runner.execute(slot, value, true);
    const collector = new OutcomeCollector();
    for (const record of this.runner.journal.take()) collector.add(record);
    const outcomes = recordedChecksumOf(collector.outcomes, slot);
    const isSkipped = this.runner.skippedSlots.has(slot);
    this.pending.push({ slot, value, outcomes, isSkipped, runtime: 'Node 20' });
    this.states.set(slot, this.machine.entries);
  }

  /** By default, slot N has the time `startMs` + N seconds. */
  write(command = `k${this.slot + 1}=v`, timeMs = startMs + 1_000 * (this.slot + 1), round = 2) {
    const subBatch = encodeSubBatch(origin, [Buffer.from(command)]);
    this.execute(sealBatch(timeMs, { configuration: 1, round, proposer: 1 }, [subBatch]));
  }

  resetTime(timeMs: number) {
    const control = encodeControl({ kind: 'reset-time' });
    const subBatch = encodeSubBatch({ ...origin, isControl: true }, [control]);
    this.execute(sealBatch(timeMs, { configuration: 1, round: 2, proposer: 1 }, [subBatch]));
  }

  changeMembership() {
    const { members } = this.membership;
    this.execute(createStopValue({ members, nextLeader: 1, cookie: undefined }));
    this.membership = membershipAfterStop(this.membership, this.slot, { members });
  }

  flush() {
    const { group, membership } = this;
    return this.writer.append({ group, name: 'tested', membership, slots: this.pending.splice(0) });
  }

  /** Archives `count` files of two slots. */
  async writeFiles(count: number) {
    for (let i = 0; i < count; i += 1) {
      this.write();
      this.write();
      await this.flush();
    }
  }

  async snapshot() {
    const { location, meta } = await writeSnapshot({
      directory: createTempDirectory(),
      group: 'tested',
      descriptor: { slot: this.slot, membership: this.membership, layout: imageLayout },
      image: () => this.state.save(),
    });
    const { reader } = await openSnapshotFile(location);
    await this.writer.addSnapshot({ meta, read: (offset) => reader.read(offset, 65_536) });
    await reader.close();
  }

  async addRelease(name: string) {
    const id = crc32(name).toString(16).padStart(16, '0');
    await this.writer.addRelease(id, encodeCheckedJson({ format: 1, id }));
    return id;
  }

  /** Maintains twice, because only a later call deletes. */
  async maintain(keepMs: number, nowMs: number) {
    await this.writer.maintain(keepMs, nowMs);
    await this.writer.maintain(keepMs, nowMs + Math.min(300_000, keepMs / 10));
  }
}

/** The paths of the archive's files, relative to it. */
export const filesOf = (directory: string): string[] =>
  ['log', 'snapshots', 'releases'].flatMap((folder) =>
    fs.readdirSync(path.join(directory, folder)).map((name) => path.join(folder, name)),
  );

export function copyOf(directory: string, names = filesOf(directory), to = createTempDirectory()) {
  for (const name of names) fs.cpSync(path.join(directory, name), path.join(to, name));
  return to;
}

export async function replayArchive(directory: string, options: Partial<ReplayOptions> = {}) {
  const stateMachine = new KeyValueMachine();
  const result = await replay({ log: await openArchive(directory), stateMachine, ...options });
  return { ...result, entries: stateMachine.entries };
}
