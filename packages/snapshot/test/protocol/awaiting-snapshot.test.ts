/** Tests `AwaitingSnapshotProtocol`, which runs until a replica has recovered its lost state. */
import type { Effect, Input, Membership, RestoredState, Slot, Value } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { createSnapshotEngineLayer } from '../../src/protocol/engine-layer.ts';
import { resolveProtocolOptions } from '../../src/protocol/protocol-options.ts';
import { AwaitingSnapshotProtocol } from '../../src/protocol/awaiting-snapshot.ts';
import { createLayerContext } from './layer-context.ts';
import { FakeProtocol } from './fake-protocol.ts';
import { membershipOf } from './test-cluster.ts';

const membership = membershipOf([1, 2, 3]);
const ballot = (round: number) => ({ configuration: 1, round, proposer: 1 });
const valueOf = (slot: Slot): Value => ({ bytes: Uint8Array.of(slot), checksum: slot });

/** A log with slots 20 to 29, in which slots up to 25 and slot 28 are known to be decided. */
const restored: RestoredState = {
  promised: ballot(7),
  votes: new Map([26, 29].map((slot) => [slot, { ballot: ballot(5), value: valueOf(slot) }])),
  decided: new Map([[28, valueOf(28)]]),
  lost: new Map([[27, ballot(4)]]),
  firstSlot: 20,
  decidedThrough: 25,
  leaseMs: 300,
  isAwaitingSnapshot: true,
};

class Fixture {
  innerState: RestoredState | undefined;
  inner: FakeProtocol | undefined;
  nowMs = 0;
  /** Makes the inner protocol start at the wrong slot, to violate a contract. */
  startSlotOverride: Slot | undefined;
  readonly layer = new AwaitingSnapshotProtocol({
    self: 3,
    createProtocol: (_: Membership, state: RestoredState) => {
      this.innerState = state;
      this.inner = new FakeProtocol(
        membership,
        this.startSlotOverride ?? state.decidedThrough,
        () => ({
          decidedThrough: 0,
          through: () => undefined,
        }),
      );
      return this.inner;
    },
    membership,
    restored,
    bufferedInputsMax: 10,
  });

  step(input: Input): readonly Effect[] {
    return this.layer.step(input, this.nowMs);
  }

  install(slot: Slot): readonly Effect[] {
    return this.step({ kind: 'snapshot-installed', slot, membership });
  }

  /** Delivers the result of a log read, by default from this replica's own log. */
  completeLogRead(fromSlot: Slot, through: Slot, from = 3): readonly Effect[] {
    const slots = Array.from({ length: through - fromSlot + 1 }, (_, i) => fromSlot + i);
    const bounds = { firstSlot: fromSlot, decidedThrough: 25 };
    const message = {
      kind: 'learn-reply',
      fromSlot,
      values: slots.map(valueOf),
      ...bounds,
    } as const;
    return this.step({ kind: 'message', from, message });
  }
}

const kindsOf = (effects: readonly Effect[]) => effects.map(({ kind }) => kind);

test('ignores peers, rejects proposals and requests a snapshot while it has no state', () => {
  const fixture = new Fixture();
  const inputs: Input[] = [
    {
      kind: 'message',
      from: 1,
      message: {
        kind: '1a',
        ballot: ballot(9),
        fromSlot: 1,
        releasedLeaseBallot: ballot(0),
        bytesMax: 1_000_000,
      },
    },
    { kind: 'message', from: 1, message: { kind: 'learn-request', fromSlot: 21, bytesMax: 100 } },
    { kind: 'message', from: 1, message: { kind: 'pre-vote', ballot: ballot(9) } },
    { kind: 'campaign' },
    { kind: 'read', read: 1 },
    { kind: 'turn-end' },
    { kind: 'truncate', before: 22 },
  ];
  for (const input of inputs) expect(fixture.step(input), input.kind).toEqual([]);
  expect(fixture.step({ kind: 'tick' })).toEqual([
    { kind: 'snapshot-needed', neededSlot: 19, peer: 3 },
  ]);
  const value = valueOf(1);
  expect(fixture.step({ kind: 'propose', value })).toEqual([
    { kind: 'reject', value, leader: undefined },
  ]);
  expect(fixture.layer.view).toMatchObject({
    executedThrough: 0,
    dispatchedThrough: 0,
    freeSlots: 0,
    isVoter: false,
  });
  expect([fixture.layer.isIdle, fixture.innerState]).toEqual([false, undefined]);
});

test('the layer does not create the inner protocol until the replica has a state', () => {
  let createCount = 0;
  const createProtocol = () => {
    createCount += 1;
    return new FakeProtocol(membership, 25, () => ({
      decidedThrough: 0,
      through: () => undefined,
    }));
  };
  const context = createLayerContext(3);
  const wrapped = createSnapshotEngineLayer(resolveProtocolOptions()).wrap(createProtocol, context);
  expect(wrapped(membership, restored).view).toMatchObject({ isVoter: false, executedThrough: 0 });
  expect(createCount).toBe(0);
  const { isAwaitingSnapshot: _, ...complete } = restored;
  expect(wrapped(membership, complete).view.isVoter).toBe(true);
  expect(createCount).toBe(1);
});

test('replays the log after an install, then starts with all promises and votes', () => {
  const fixture = new Fixture();
  const [installed, truncate, serve] = fixture.install(22);
  expect([installed, truncate]).toEqual([
    { kind: 'installed', slot: 22 },
    { kind: 'truncate-log', before: 23 },
  ]);
  expect(serve).toMatchObject({ kind: 'serve', to: 3, fromSlot: 23, through: 25 });
  const first = fixture.completeLogRead(23, 24);
  expect(kindsOf(first)).toEqual(['execute', 'execute', 'serve']);
  expect(first[2]).toMatchObject({ fromSlot: 25, through: 25 });
  expect(kindsOf(fixture.completeLogRead(25, 25))).toEqual(['execute']);
  // The inner protocol starts only once every dispatched slot has been executed.
  expect(fixture.innerState).toBe(undefined);
  fixture.step({ kind: 'executed', through: 24 });
  expect(fixture.innerState).toBe(undefined);
  fixture.step({ kind: 'executed', through: 25 });
  const { isAwaitingSnapshot: _, ...logState } = restored;
  expect(fixture.innerState).toEqual({ ...logState, firstSlot: 23 });
});

test('starts at once if the snapshot covers every slot known to be decided', () => {
  const fixture = new Fixture();
  expect(kindsOf(fixture.install(27))).toEqual(['installed', 'truncate-log']);
  expect(fixture.innerState).toMatchObject({
    promised: ballot(7),
    firstSlot: 28,
    decidedThrough: 27,
    leaseMs: 300,
  });
  expect(
    [fixture.innerState?.votes, fixture.innerState?.decided, fixture.innerState?.lost].map(
      (bySlot) => [...(bySlot ?? []).keys()],
    ),
  ).toEqual([[29], [28], []]);
});

test('accepts a snapshot of the slot before the log, or of the last decided slot', () => {
  for (const [slot, firstSlot] of [
    [19, 20],
    [25, 26],
  ] as const) {
    const fixture = new Fixture();
    fixture.install(slot);
    if (slot < 25) fixture.completeLogRead(slot + 1, 25);
    fixture.step({ kind: 'executed', through: 25 });
    expect(fixture.innerState).toMatchObject({ firstSlot, decidedThrough: 25 });
  }
});

test('retries an unanswered log read, and executes duplicate replies only once', () => {
  const fixture = new Fixture();
  fixture.install(19);
  expect(fixture.step({ kind: 'tick' })).toEqual([]);
  fixture.nowMs += 1_000;
  expect(fixture.step({ kind: 'tick' })).toMatchObject([{ kind: 'serve', fromSlot: 20 }]);
  expect(fixture.completeLogRead(20, 22, 1)).toEqual([]);
  expect(kindsOf(fixture.completeLogRead(20, 22))).toEqual([
    'execute',
    'execute',
    'execute',
    'serve',
  ]);
  expect(fixture.completeLogRead(20, 22)).toEqual([]);
});

test('delivers buffered inputs in order once the inner protocol starts', () => {
  const fixture = new Fixture();
  const buffered: Input[] = [
    { kind: 'connection', peer: 1, up: true },
    { kind: 'storage', isDiskFull: true },
    { kind: 'read', read: 4 },
    { kind: 'layer-response', channel: 77, response: {} },
  ];
  for (const input of buffered) fixture.step(input);
  fixture.step({ kind: 'tick' });
  fixture.install(30);
  // The snapshot may be from a later configuration than the log, so the install comes first.
  expect(fixture.inner?.inputs[0]).toMatchObject({ kind: 'snapshot-installed' });
  expect(fixture.inner?.inputs.slice(1)).toEqual(buffered);
  fixture.step({ kind: 'tick' });
  expect([fixture.inner?.inputs.at(-1), fixture.layer.isIdle]).toEqual([{ kind: 'tick' }, true]);
});

test.runIf(CONTRACTS)('awaiting-snapshot-1 only one snapshot is installed', () => {
  const fixture = new Fixture();
  fixture.install(19);
  expect(() => fixture.install(24)).toThrow('awaiting-snapshot-1');
});

test.runIf(CONTRACTS)(
  'awaiting-snapshot-3 the protocol starts after the last executed slot (P7)',
  () => {
    const fixture = new Fixture();
    fixture.startSlotOverride = 24;
    expect(() => fixture.install(30)).toThrow('awaiting-snapshot-3');
  },
);

test.runIf(CONTRACTS)('awaiting-snapshot-2 the snapshot reaches the log (S6)', () => {
  const fixture = new Fixture();
  expect(() => fixture.install(18)).toThrow('awaiting-snapshot-2');
});
