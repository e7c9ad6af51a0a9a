/** Tests that a replica recovers its state after a crash at any file system call. */
import type { Slot } from '@rsl/core';
import type { SnapshotMeta, Value } from '@rsl/core/protocol';
import { type StandaloneLog, StandaloneMachine } from '@rsl/fixtures/core/standalone-machine.ts';
import { DigestMachine, MemorySnapshotDisk, SeededRandom } from '@rsl/testing';
import { expect, test } from 'vitest';
import { ServiceFixture } from '../../service-fixture.ts';
import { type CrashImage, FakeFileSystem } from '../../fake-file-system.ts';
import { openStore } from '../../store-fixture.ts';

const options = { chunkBytes: 512 };
const storeOn = (fileSystem: FakeFileSystem) => ({
  open: () => openStore(fileSystem, '/data', options),
});

/** The snapshot files and the log that survive a crash. */
interface Crash {
  readonly image: CrashImage;
  readonly log: StandaloneLog;
}

const fillerBytes = 14_000;

/** Pads its snapshots, so that each spans many chunks. */
class LargeMachine extends DigestMachine {
  override save(): Uint8Array[] {
    const filler = Buffer.alloc(fillerBytes, `${this.digest}`);
    return [...super.save(), Buffer.from('\n'), filler];
  }

  override async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const parts: Uint8Array[] = [];
    for await (const chunk of chunks) parts.push(chunk);
    const [head = '', filler] = Buffer.concat(parts).toString().split('\n');
    await super.load(streamOf(head));
    // The padding depends on the digest, which detects missing or mixed-up bytes.
    if (filler !== Buffer.alloc(fillerBytes, `${this.digest}`).toString()) throw new Error('torn');
  }
}

async function* streamOf(text: string): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text);
}

/** Returns the decided values of a group, and the state digest after each slot. */
async function decideSlots(slots: number): Promise<{ values: Value[]; digests: number[] }> {
  const machine = new LargeMachine();
  const standalone = new StandaloneMachine(machine);
  const digests = [0];
  for (let slot = 1; slot <= slots; slot += 1) {
    standalone.execute(`command ${slot}`);
    digests.push(machine.digest);
  }
  const values = (await standalone.log.read(1, slots)).map(({ value }) => value);
  return { values, digests };
}

/** Starts a peer that has saved a snapshot of `slot`. */
async function startPeerAt(
  slot: Slot,
  values: readonly Value[],
): Promise<[ServiceFixture<LargeMachine>, SnapshotMeta]> {
  const peer = await new ServiceFixture(new LargeMachine()).start(new MemorySnapshotDisk());
  peer.setMembership(peer.membership);
  for (const value of values.slice(0, slot)) peer.standalone.executeValue(value);
  return [peer, (await peer.service.saveNow()).meta];
}

/** Saves and discards snapshots, falls behind, copies and installs one, and saves again. */
async function runWorkload(
  values: readonly Value[],
  onCrashPoint: (after: string, fixture: ServiceFixture<LargeMachine>) => void,
  fileSystem: FakeFileSystem,
) {
  const fixture = new ServiceFixture(new LargeMachine());
  fileSystem.onCall = (call) => onCrashPoint(call, fixture);
  await fixture.start(new MemorySnapshotDisk(), {
    store: storeOn(fileSystem),
    everySlots: 6,
    keep: 2,
  });
  fixture.setMembership(fixture.membership);
  const truncate = (before: Slot): void => {
    fixture.log.truncate(before);
    onCrashPoint(`truncate before ${before}`, fixture);
  };
  let reportsSeen = 0;
  const run = async (through: Slot): Promise<void> => {
    while (fixture.log.lastSlot < through) {
      fixture.standalone.executeValue(values[fixture.log.lastSlot] as Value);
      await fixture.run(0);
      const reports = fixture.responsesOf('snapshots');
      // Truncate as early as the protocol is allowed to: up to the newest durable snapshot.
      const newest = reports.at(-1)?.snapshots[0]?.slot ?? 0;
      if (reports.length > reportsSeen) truncate(newest + 1);
      reportsSeen = reports.length;
      for (let i = 0; i < 30; i += 1)
        await new Promise<void>((resolve) => void setImmediate(resolve));
    }
  };
  await run(20);
  const [peer, meta] = await startPeerAt(50, values);
  await fixture.copyFrom(peer, meta);
  await fixture.request({ kind: 'install', meta }, 'installed');
  truncate(51);
  await run(70);
  await fixture.close();
  await peer.close();
}

test('a crash at any point of a save, a discard, a copy and an install loses nothing', async () => {
  const { values, digests } = await decideSlots(70);
  const random = new SeededRandom(1);
  const crashes: Crash[] = [];
  const fileSystem = new FakeFileSystem();
  await runWorkload(
    values,
    (after, fixture) => {
      const log = fixture.log.copy();
      for (const image of fileSystem.crashImages(after, (limit) => random.nextInt(limit))) {
        crashes.push({ image, log });
      }
    },
    fileSystem,
  );
  expect(crashes.length).toBeGreaterThan(600);
  const loadedAt = new Set<Slot>();
  for (const { image, log } of crashes) {
    const store = storeOn(new FakeFileSystem(image.files));
    const { lastSlot } = log;
    const machine = new LargeMachine();
    const restarted = await new ServiceFixture(machine, log).start(new MemorySnapshotDisk(), {
      store,
    });
    const { executedThrough } = restarted.standalone.state;
    expect(executedThrough, image.after).toBeGreaterThanOrEqual(lastSlot);
    expect(machine.digest, image.after).toBe(digests[executedThrough]);
    loadedAt.add(restarted.slots[0] ?? 0);
    await restarted.close();
  }
  // Restarts occurred with no snapshot, with each saved snapshot, and with the copied one.
  expect([...loadedAt].sort((a, b) => a - b)).toEqual([0, 6, 12, 18, 50, 54, 60, 66]);
});
