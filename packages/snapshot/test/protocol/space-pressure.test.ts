/** Tests what `SnapshotProtocol` asks of the log and the snapshot service when the log is short. */
import { defaultLimits } from '@rsl/core';
import type { Effect, Input } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { type PeerMessage } from '../../src/messages.ts';
import type { SnapshotRequest, SnapshotResponse } from '../../src/messages.ts';
import { resolveProtocolOptions } from '../../src/protocol/protocol-options.ts';
import { SnapshotProtocol } from '../../src/protocol/snapshot-protocol.ts';
import { FakeProtocol } from './fake-protocol.ts';
import { createFakeSnapshot } from './fake-snapshot-service.ts';
import { createWrapperContext } from './wrapper-context.ts';
import { membershipOf } from './test-cluster.ts';

const MiB = 1024 * 1024;
const membership = membershipOf([1, 2, 3]);
const metaOf = (slot: number) => createFakeSnapshot(slot, 1_000, membership).meta;

/** A replica that has executed slot 100, and has snapshots of 50 MiB at slots 90 and 80. */
class Fixture {
  readonly inner = new FakeProtocol(membership, 100, () => ({
    decidedThrough: 0,
    through: () => undefined,
  }));
  readonly #wrapper: SnapshotProtocol;
  readonly #effects: Effect[] = [];
  #roomBytes = 0;
  #nowMs = 0;

  constructor() {
    const logUsage = () => ({
      bytesUsed: 0,
      bytesFree: defaultLimits.logReserveBytes + this.#roomBytes,
    });
    const context = { ...createWrapperContext(3), logUsage };
    this.#wrapper = new SnapshotProtocol(this.inner, context, resolveProtocolOptions({}));
    this.tick(100 * MiB);
    this.respond({ kind: 'snapshots', snapshots: [metaOf(90), metaOf(80)] });
    this.respond({ kind: 'footprint', volume: 'v', newestBytes: 50 * MiB, draftBytes: 0 });
  }

  step(input: Input): void {
    this.#effects.push(...this.#wrapper.step(input, this.#nowMs));
  }

  tick(roomBytes: number): void {
    this.#roomBytes = roomBytes;
    this.#nowMs += 1_000;
    this.step({ kind: 'tick' });
  }

  respond(response: SnapshotResponse): void {
    this.step({ kind: 'snapshot-response', response });
  }

  receive(message: PeerMessage): void {
    this.step({ kind: 'snapshot-message', from: 1, message });
  }

  last(kind: SnapshotRequest['kind']): SnapshotRequest | undefined {
    return this.#effects
      .flatMap((effect) => (effect.kind === 'snapshot-request' ? [effect.request] : []))
      .map((request) => request as SnapshotRequest)
      .findLast((request) => request.kind === kind);
  }

  get headroomMiB(): number {
    return (
      (this.#effects.findLast((effect) => effect.kind === 'leave-space-for-snapshots')?.bytes ??
        0) / MiB
    );
  }
}

test('saves for space only if that frees a good part of the log, or the log is full', () => {
  const fixture = new Fixture();
  fixture.tick(30 * MiB);
  expect(fixture.last('space-needed')).toMatchObject({ level: 'short', shouldSave: false });
  fixture.tick(100_000);
  expect(fixture.last('space-needed')).toMatchObject({ level: 'critical', shouldSave: true });
});

test('leaves room for a download, and saves nothing during it (S5)', () => {
  const fixture = new Fixture();
  const step = fixture.inner.step.bind(fixture.inner);
  fixture.inner.step = () => [{ kind: 'snapshot-needed', neededSlot: 101, peer: 1 }];
  fixture.step({ kind: 'woken' });
  fixture.inner.step = step;
  const snapshots = [{ ...metaOf(500), bytes: 80 * MiB }];
  fixture.receive({ kind: 'offer', snapshots, isLeader: false });
  fixture.tick(100 * MiB);
  expect(fixture.headroomMiB).toBe(81);
  fixture.respond({ kind: 'copying', bytes: 70 * MiB, requestId: 1 });
  fixture.tick(0);
  expect(fixture.headroomMiB).toBe(11);
  expect(fixture.last('space-needed')).toMatchObject({ level: 'full', shouldSave: false });
});

test('saveNow on a full replica lends the log half a reserve, until room is ample again', () => {
  const fixture = new Fixture();
  fixture.respond({ kind: 'manual-save-done' });
  fixture.tick(0);
  expect(fixture.headroomMiB).toBe(51);
  fixture.respond({ kind: 'manual-save-done' });
  for (const roomBytes of [0, 8 * MiB]) {
    fixture.tick(roomBytes);
    expect(fixture.headroomMiB).toBe(43);
  }
  fixture.tick(17 * MiB);
  expect(fixture.headroomMiB).toBe(51);
});

test('leaves more room after a save did not fit, until there is a new snapshot', () => {
  const fixture = new Fixture();
  fixture.respond({ kind: 'store-full' });
  fixture.respond({ kind: 'snapshots', snapshots: [metaOf(90)] });
  fixture.tick(0);
  expect(fixture.headroomMiB).toBe(59);
  fixture.respond({ kind: 'snapshots', snapshots: [metaOf(100), metaOf(90)] });
  fixture.tick(0);
  expect(fixture.headroomMiB).toBe(51);
});

test('gives up a pin only when room is critical and the newest snapshot is verified', () => {
  const fixture = new Fixture();
  const { digest } = metaOf(80);
  fixture.inner.firstSlot = 1;
  const truncatedBefore = () => fixture.inner.inputs.findLast((i) => i.kind === 'truncate')?.before;
  fixture.receive({ kind: 'get', digest, offset: 0, bytesMax: 100 });
  fixture.tick(MiB);
  expect(fixture.last('verify-newest')).toBeDefined();
  expect(fixture.last('release')).toBeUndefined();
  expect(truncatedBefore() ?? 0).toBeLessThanOrEqual(81);
  fixture.respond({ kind: 'verified', digest: metaOf(90).digest });
  expect(fixture.last('release')).toEqual({ kind: 'release', digest });
  fixture.respond({ kind: 'snapshots-checked' });
  expect(truncatedBefore()).toBe(91);
});

test('does not repeat its request at once if an unreported snapshot was verified', () => {
  const fixture = new Fixture();
  fixture.inner.firstSlot = 1;
  fixture.receive({ kind: 'get', digest: metaOf(80).digest, offset: 0, bytesMax: 100 });
  fixture.tick(MiB);
  const request = fixture.last('verify-newest');
  expect(request).toBeDefined();
  fixture.respond({ kind: 'verified', digest: metaOf(95).digest });
  expect(fixture.last('verify-newest')).toBe(request);
  fixture.respond({ kind: 'snapshots', snapshots: [metaOf(95), metaOf(90)] });
  expect(fixture.inner.inputs.findLast((i) => i.kind === 'truncate')?.before).toBeGreaterThan(90);
});
