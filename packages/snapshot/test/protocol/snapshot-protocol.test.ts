/** Tests how `SnapshotProtocol` routes inputs, pauses during an install, and truncates the log. */
import type { Effect, Input, Protocol, ReplicaView } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { createSnapshotWrapper } from '../../src/protocol/snapshot-wrapper.ts';
import { InputBuffer } from '../../src/protocol/input-buffer.ts';
import {
  resolveProtocolOptions,
  type SnapshotProtocolOptions,
} from '../../src/protocol/protocol-options.ts';
import { SnapshotProtocol } from '../../src/protocol/snapshot-protocol.ts';
import {
  type SnapshotResponse,
  type SnapshotRequest,
  type PeerMessage,
} from '../../src/messages.ts';
import { createWrapperContext } from './wrapper-context.ts';
import { FakeProtocol } from './fake-protocol.ts';
import { createFakeSnapshot } from './fake-snapshot-service.ts';
import { membershipOf } from './test-cluster.ts';
import { fetchStateOf } from './fetch-state.ts';

const membership = membershipOf([1, 2, 3]);
const value = { bytes: Uint8Array.of(1), checksum: 0 };
const { meta } = createFakeSnapshot(100, 1_000, membership);

/** Also emits the effects in `next` on its next step. */
class ScriptedProtocol extends FakeProtocol {
  next: Effect[] = [];

  override step(input: Input, nowMs: number): readonly Effect[] {
    const effects = [...super.step(input, nowMs), ...this.next];
    this.next = [];
    return effects;
  }
}

class Fixture {
  readonly inner: ScriptedProtocol;
  readonly wrapper: SnapshotProtocol;
  nowMs = 0;
  effects: Effect[] = [];
  /** The last slot that the peers have decided. */
  decidedThrough = 0;

  constructor(options: Partial<SnapshotProtocolOptions> = {}, dispatchedThrough = 10) {
    this.inner = new ScriptedProtocol(membership, dispatchedThrough, () => ({
      decidedThrough: this.decidedThrough,
      through: (slot) => (slot > meta.slot ? this.decidedThrough : undefined),
    }));
    const context = createWrapperContext(3);
    this.wrapper = new SnapshotProtocol(this.inner, context, resolveProtocolOptions(options));
  }

  step(input: Input): readonly Effect[] {
    const effects = this.wrapper.step(input, this.nowMs);
    this.effects.push(...effects);
    return effects;
  }

  respond(response: SnapshotResponse): readonly Effect[] {
    return this.step({ kind: 'snapshot-response', response });
  }

  receive(from: number, message: PeerMessage): readonly Effect[] {
    return this.step({ kind: 'snapshot-message', from, message });
  }

  /** Makes the inner protocol report that no peer retains this slot. */
  reportBehind(neededSlot: number): readonly Effect[] {
    this.inner.next = [{ kind: 'snapshot-needed', neededSlot, peer: 1 }];
    return this.step({ kind: 'woken' });
  }

  /** Starts installing a snapshot that is already in the local store. */
  startInstall(): readonly Effect[] {
    this.respond({ kind: 'snapshots', snapshots: [meta] });
    return this.reportBehind(11);
  }

  get requests(): SnapshotRequest[] {
    return this.effects.flatMap((effect) =>
      effect.kind === 'snapshot-request' ? [effect.request as SnapshotRequest] : [],
    );
  }

  inputsSince(start: number): Input[] {
    return this.inner.inputs.slice(start);
  }
}

const installed: SnapshotResponse = { kind: 'installed', slot: 100, membership };

test('passes unrelated inputs and effects through unchanged', () => {
  const fixture = new Fixture();
  const inputs: Input[] = [
    { kind: 'propose', value },
    { kind: 'read', read: 1 },
    { kind: 'turn-end' },
    { kind: 'connection', peer: 1, up: true },
    { kind: 'change-message', from: 1, message: {} },
    { kind: 'change-submission', submission: {} },
  ];
  for (const input of inputs) {
    const effects: Effect[] = [{ kind: 'read-ready', read: 7 }];
    fixture.inner.next = effects;
    expect(fixture.step(input)).toEqual(effects);
  }
  expect(fixture.inner.inputs).toEqual(inputs);
});

test('does not pass snapshot messages or responses to the protocol', () => {
  const fixture = new Fixture();
  fixture.receive(1, { kind: 'query', neededSlot: 1, purpose: 'install' });
  fixture.respond({ kind: 'snapshots', snapshots: [] });
  expect(fixture.inner.inputs).toEqual([]);
});

test('queries members and connected peers, but never itself', () => {
  const fixture = new Fixture();
  fixture.step({ kind: 'connection', peer: 9, up: true });
  const queried = fixture
    .reportBehind(11)
    .flatMap((effect) => (effect.kind === 'snapshot-send' ? effect.to : []));
  expect(queried.toSorted((a, b) => a - b)).toEqual([1, 2, 9]);
  expect(fixture.receive(3, { kind: 'query', neededSlot: 1, purpose: 'install' })).toEqual([]);
});

test('installs a suitable local snapshot without querying peers', () => {
  const fixture = new Fixture();
  expect(fixture.startInstall()).toEqual([
    { kind: 'snapshot-request', request: { kind: 'install', meta } },
  ]);
});

const loaded = { kind: 'loading', isLoading: false };

test('passes messages and ticks, but no reads or proposals, during an install', () => {
  const fixture = new Fixture();
  fixture.inner.role = 'phase2';
  fixture.startInstall();
  const before = fixture.inner.inputs.length;
  expect(fixture.wrapper.view.freeSlots).toBe(0);
  expect(fixture.wrapper.isIdle).toBe(false);

  const message = { kind: 'pre-vote-granted', ballot: fixture.inner.view.ballot } as const;
  expect(fixture.step({ kind: 'message', from: 1, message })).toEqual([]);
  expect(fixture.step({ kind: 'tick' })).toEqual([]);
  expect(fixture.step({ kind: 'read', read: 1 })).toEqual([]);
  expect(fixture.step({ kind: 'propose', value })).toEqual([{ kind: 'reject', value, leader: 1 }]);
  // A read that began earlier must not run on the partly loaded state.
  fixture.step({ kind: 'message', from: 1, message: { kind: 'read-reply', number: 1, slot: 0 } });
  expect(fixture.inner.isLoading).toBe(true);
  fixture.respond(installed);
  expect(fixture.inner.isLoading).toBe(false);
  expect(fixture.inputsSince(before).map(({ kind }) => kind)).toEqual([
    'message',
    'tick',
    'snapshot-installed',
    'loading',
    'read',
  ]);
});

test('reports an install to the protocol once, followed by the buffered inputs in order', () => {
  const fixture = new Fixture();
  fixture.startInstall();
  const before = fixture.inner.inputs.length;
  const buffered: Input[] = [
    { kind: 'read', read: 1 },
    { kind: 'executed', through: 10 },
    { kind: 'change-submission', submission: {} },
    { kind: 'connection', peer: 1, up: false },
    { kind: 'turn-end' },
  ];
  for (const input of buffered) fixture.step(input);
  fixture.respond(installed);

  const install = { kind: 'snapshot-installed', slot: 100, membership };
  expect(fixture.inputsSince(before)).toEqual([install, loaded, ...buffered]);
  expect(fetchStateOf(fixture.wrapper)).toBe('idle');
  fixture.respond(installed);
  expect(fixture.inputsSince(before)).toHaveLength(2 + buffered.length);
});

test('delivers the buffered inputs and looks for another snapshot if an install fails', () => {
  const fixture = new Fixture();
  fixture.startInstall();
  const before = fixture.inner.inputs.length;
  fixture.step({ kind: 'read', read: 1 });
  fixture.respond({ kind: 'install-failed', code: 'RSL_SNAPSHOT_CORRUPT' });

  expect(fixture.inputsSince(before)).toEqual([loaded, { kind: 'read', read: 1 }]);
  expect(fetchStateOf(fixture.wrapper)).toBe('discovering');
});

test('does not retry a local snapshot that failed to install, even if it is still listed', () => {
  const fixture = new Fixture();
  fixture.startInstall();
  fixture.respond({ kind: 'install-failed', code: 'RSL_SNAPSHOT_CORRUPT' });
  // The needed slot is learned from a peer's log after all.
  fixture.inner.dispatchedThrough = 11;
  fixture.step({ kind: 'tick' });
  expect(fetchStateOf(fixture.wrapper)).toBe('idle');
  fixture.reportBehind(12);
  expect(fetchStateOf(fixture.wrapper)).toBe('discovering');
  expect(fixture.requests.filter(({ kind }) => kind === 'install')).toHaveLength(1);
});

test('ignores late store responses for an abandoned copy', () => {
  const fixture = new Fixture({ offerWaitMs: 1 });
  const lastCopyId = (): number =>
    fixture.requests
      .flatMap((request) => (request.kind === 'copy' ? [request.requestId] : []))
      .at(-1) ?? 0;
  const startCopy = (neededSlot: number): number => {
    fixture.reportBehind(neededSlot);
    fixture.receive(1, { kind: 'offer', snapshots: [meta], isLeader: false });
    fixture.nowMs += 10;
    fixture.step({ kind: 'tick' });
    expect(fetchStateOf(fixture.wrapper)).toBe('copying');
    return lastCopyId();
  };
  const first = startCopy(11);
  fixture.inner.dispatchedThrough = 11;
  fixture.step({ kind: 'tick' });
  const second = startCopy(12);
  expect(second).not.toBe(first);

  expect(fixture.respond({ kind: 'copying', bytes: 400, requestId: first })).toEqual([]);
  expect(fixture.respond({ kind: 'written', bytes: 500, requestId: first })).toEqual([]);
  expect(
    fixture.respond({ kind: 'copy-failed', code: 'RSL_STORAGE_FULL', requestId: first }),
  ).toEqual([]);
  const get = { kind: 'get', offset: 500 };
  expect(fixture.respond({ kind: 'copying', bytes: 500, requestId: second })).toMatchObject([
    { to: 1, message: get },
  ]);
});

test('a stuck copy switches only to a snapshot that covers the needed slot', () => {
  const fixture = new Fixture({ offerWaitMs: 1 });
  const offer = (slot: number): void => {
    const snapshots = [createFakeSnapshot(slot, 1_000, membership).meta];
    fixture.receive(1, { kind: 'offer', snapshots, isLeader: false });
    fixture.nowMs += 10;
    fixture.step({ kind: 'tick' });
  };
  const copies = () => fixture.requests.filter((request) => request.kind === 'copy');
  fixture.reportBehind(11);
  offer(100);
  fixture.respond({ kind: 'copying', bytes: 0, requestId: copies()[0]?.requestId ?? 0 });
  fixture.receive(1, { kind: 'unavailable', digest: meta.digest });
  offer(10);
  expect(copies().map((copy) => copy.meta.slot)).toEqual([100]);
  offer(11);
  expect(copies().map((copy) => copy.meta.slot)).toEqual([100, 11]);
});

test('emits the slots that a step dispatched before requesting an install', () => {
  const fixture = new Fixture();
  fixture.respond({ kind: 'snapshots', snapshots: [meta] });
  const execute: Effect = { kind: 'execute', slot: 11, value, membership };
  fixture.inner.next = [execute, { kind: 'snapshot-needed', neededSlot: 12, peer: 1 }];
  const kinds = fixture.step({ kind: 'woken' }).map(({ kind }) => kind);
  expect(kinds).toEqual(['snapshot-request', 'execute', 'snapshot-request']);
  expect(fixture.requests.map(({ kind }) => kind)).toEqual(['membership-changed', 'install']);
});

test('truncates the log when the store reports its snapshots', () => {
  const fixture = new Fixture({ retainSlots: 10 }, 500);
  fixture.inner.firstSlot = 1;
  fixture.respond({ kind: 'snapshots', snapshots: [meta] });
  expect(fixture.effects).toEqual([{ kind: 'truncate-log', before: 91 }]);
  const newer = createFakeSnapshot(400, 10, membership).meta;
  const noSpares = { retainSlots: 10, spareSnapshots: 0 };
  const other = new Fixture(noSpares, 500);
  other.inner.firstSlot = 1;
  other.respond({ kind: 'snapshots', snapshots: [newer, meta] });
  expect(other.effects).toEqual([{ kind: 'truncate-log', before: 391 }]);
});

test('retains the log after a snapshot that a peer is copying until the pin expires', () => {
  const fixture = new Fixture({ retainSlots: 0, spareSnapshots: 0, pinMs: 60_000 }, 500);
  fixture.inner.firstSlot = 1;
  fixture.respond({ kind: 'snapshots', snapshots: [meta] });
  fixture.receive(1, { kind: 'get', digest: meta.digest, offset: 0, bytesMax: 100 });
  fixture.respond({ kind: 'snapshots', snapshots: [createFakeSnapshot(400, 10, membership).meta] });
  expect(fixture.inner.firstSlot).toBe(101);
  fixture.nowMs = 61_000;
  fixture.step({ kind: 'tick' });
  fixture.respond({ kind: 'snapshots-checked' });
  expect(fixture.inner.firstSlot).toBe(401);
});

test('retains the log for an archiver, up to retainSlotsMax and until its request expires', () => {
  const fixture = new Fixture({ retainSlots: 0, spareSnapshots: 0, retainSlotsMax: 300 }, 500);
  fixture.inner.firstSlot = 1;
  fixture.respond({ kind: 'retain-log', from: 50 });
  fixture.respond({ kind: 'snapshots', snapshots: [meta] });
  expect(fixture.inner.firstSlot).toBe(50);
  fixture.nowMs = 599_000;
  fixture.respond({ kind: 'snapshots', snapshots: [createFakeSnapshot(400, 10, membership).meta] });
  expect(fixture.inner.firstSlot).toBe(101);
  fixture.nowMs = 600_000;
  fixture.step({ kind: 'tick' });
  fixture.respond({ kind: 'snapshots-checked' });
  expect(fixture.inner.firstSlot).toBe(401);
});

test('truncates the log as soon as the peer that copied a snapshot is done', () => {
  const fixture = new Fixture({ retainSlots: 0, spareSnapshots: 0 }, 500);
  fixture.inner.firstSlot = 1;
  fixture.respond({ kind: 'snapshots', snapshots: [meta] });
  fixture.receive(1, { kind: 'get', digest: meta.digest, offset: 0, bytesMax: 100 });
  fixture.respond({ kind: 'snapshots', snapshots: [createFakeSnapshot(400, 10, membership).meta] });
  fixture.receive(1, { kind: 'done', digest: meta.digest });
  fixture.respond({ kind: 'snapshots-checked' });
  expect(fixture.inner.firstSlot).toBe(401);
});

test('does not truncate the log for a snapshot that was deleted after it was reported', () => {
  const fixture = new Fixture({ retainSlots: 0, spareSnapshots: 0 }, 500);
  fixture.inner.firstSlot = 1;
  fixture.respond({ kind: 'snapshots', snapshots: [meta] });
  fixture.receive(1, { kind: 'get', digest: meta.digest, offset: 0, bytesMax: 100 });
  fixture.respond({ kind: 'snapshots', snapshots: [createFakeSnapshot(400, 10, membership).meta] });
  fixture.receive(1, { kind: 'done', digest: meta.digest });
  expect(fixture.requests.at(-1)).toEqual({ kind: 'check-snapshots' });
  fixture.respond({ kind: 'snapshots', snapshots: [] });
  fixture.respond({ kind: 'snapshots-checked' });
  expect(fixture.inner.firstSlot).toBe(101);
});

/** Starts to copy `meta` from replica 1. A tick of 100 ms learns up to 50 slots after `meta`. */
function copyFromPeer() {
  const fixture = new Fixture();
  const tick = (): void => {
    fixture.nowMs += 100;
    fixture.step({ kind: 'tick' });
  };
  fixture.reportBehind(11);
  fixture.receive(1, { kind: 'offer', snapshots: [meta], isLeader: true });
  for (let i = 0; i < 3; i += 1) tick();
  fixture.respond({ kind: 'copying', requestId: 1, bytes: 0 });
  const isDone = (): boolean =>
    fixture.effects.some(
      (effect) =>
        effect.kind === 'snapshot-send' && (effect.message as PeerMessage).kind === 'done',
    );
  return { fixture, isDone, tick };
}

function installFromPeer() {
  const { fixture, isDone, tick } = copyFromPeer();
  const bytes = new Uint8Array(meta.bytes);
  fixture.receive(1, { kind: 'chunk', digest: meta.digest, offset: 0, bytes });
  fixture.respond({ kind: 'written', requestId: 1, bytes: meta.bytes });
  fixture.respond({ kind: 'copied', requestId: 1, meta });
  tick();
  fixture.respond(installed);
  return { fixture, isDone, tick };
}

/** The copy pauses, because another peer's log has the needed slot after all. */
function pauseCopy() {
  const { fixture, isDone, tick } = copyFromPeer();
  fixture.inner.decide(1);
  tick();
  expect(fixture.requests.at(-1)).toEqual({ kind: 'suspend-copy' });
  fixture.decidedThrough = 200;
  return { fixture, isDone, tick };
}

test('releases the pin of a paused copy once it has caught up from a log', () => {
  const { fixture, isDone, tick } = pauseCopy();
  fixture.inner.decide(meta.slot - fixture.inner.dispatchedThrough);
  tick();
  expect(isDone()).toBe(false);
  tick();
  expect(isDone()).toBe(true);
  expect(fixture.wrapper.isIdle).toBe(true);
});

test.each(['RSL_STORAGE_FAILED', 'RSL_SNAPSHOT_CORRUPT'])(
  'releases the pin of a copy that failed with %s once it has caught up from a log',
  (code) => {
    const { fixture, isDone, tick } = copyFromPeer();
    fixture.respond({ kind: 'copy-failed', requestId: 1, code });
    expect(isDone()).toBe(false);
    fixture.decidedThrough = 200;
    fixture.inner.decide(200);
    for (let i = 0; i < 3; i += 1) tick();
    expect(isDone()).toBe(true);
    expect(fixture.wrapper.isIdle).toBe(true);
  },
);

test('keeps the pin of a paused copy that it resumes', () => {
  const { fixture, isDone, tick } = pauseCopy();
  tick();
  fixture.receive(1, { kind: 'offer', snapshots: [meta], isLeader: true });
  for (let i = 0; i < 3; i += 1) tick();
  expect(fixture.requests.at(-1)).toEqual({ kind: 'copy', meta, requestId: 2 });
  expect(isDone()).toBe(false);
});

test('keeps its pin until it has caught up with a group that goes on deciding', () => {
  const { fixture, isDone, tick } = installFromPeer();
  fixture.decidedThrough = 800;
  // The replica gains 10 slots in each tick, but never reaches the latest slot.
  while (fixture.decidedThrough - fixture.inner.dispatchedThrough > 20) {
    if (fixture.decidedThrough - fixture.inner.dispatchedThrough > 500) {
      expect(isDone()).toBe(false);
      expect(fixture.wrapper.isIdle).toBe(false);
    }
    fixture.decidedThrough += 40;
    tick();
  }
  expect(isDone()).toBe(true);
  expect(fixture.wrapper.isIdle).toBe(true);
});

test('releases its pin again when the source reconnects', () => {
  const { fixture, isDone, tick } = installFromPeer();
  fixture.step({ kind: 'connection', peer: 1, up: false });
  for (let i = 0; i < 30; i += 1) tick();
  fixture.effects.length = 0;
  fixture.step({ kind: 'connection', peer: 1, up: true });
  expect(isDone()).toBe(true);
});

test('keeps its pin while it has no leader, and so cannot tell how far behind it is', () => {
  const { fixture, isDone, tick } = installFromPeer();
  fixture.inner.hasLeader = false;
  for (let i = 0; i < 30; i += 1) tick();
  expect(isDone()).toBe(false);
  fixture.inner.hasLeader = true;
  tick();
  expect(isDone()).toBe(true);
});

test('is idle only if the protocol is idle and no snapshot is being fetched or served', () => {
  const fixture = new Fixture();
  expect(fixture.wrapper.isIdle).toBe(true);
  fixture.inner.isIdle = false;
  expect(fixture.wrapper.isIdle).toBe(false);
  fixture.inner.isIdle = true;
  fixture.respond({ kind: 'snapshots', snapshots: [meta] });
  fixture.receive(1, { kind: 'get', digest: meta.digest, offset: 0, bytesMax: 100 });
  expect(fixture.wrapper.isIdle).toBe(false);
  fixture.respond({ kind: 'read', requestId: 1, bytes: Uint8Array.of(1) });
  expect(fixture.wrapper.isIdle).toBe(true);
  fixture.reportBehind(200);
  expect(fixture.wrapper.isIdle).toBe(false);
});

test('a leader sets isLeader in its offers', () => {
  const fixture = new Fixture();
  fixture.inner.role = 'phase2';
  const offer = { kind: 'offer', snapshots: [], isLeader: true };
  expect(fixture.receive(1, { kind: 'query', neededSlot: 1, purpose: 'store' })).toMatchObject([
    { to: 1, message: offer },
  ]);
});

test('the wrapper wraps the protocol that the factory creates', () => {
  const protocol: Protocol = new FakeProtocol(membership, 5, () => ({
    decidedThrough: 0,
    through: () => undefined,
  }));
  const context = createWrapperContext(1);
  const wrapped = createSnapshotWrapper(resolveProtocolOptions()).wrap(() => protocol, context);
  const view: ReplicaView = wrapped(membership, {} as never).view;
  expect(view).toEqual(protocol.view);
});

test('the input buffer retains only the latest of each status input', () => {
  const buffer = new InputBuffer(10);
  for (let i = 1; i <= 1_000; i += 1) {
    buffer.add({ kind: 'executed', through: i });
    buffer.add({ kind: 'storage', isDiskFull: i % 2 === 0 });
    buffer.add({ kind: 'connection', peer: 1, up: i % 2 === 0 });
    buffer.add({ kind: 'turn-end' });
  }
  expect(buffer.drain()).toEqual([
    { kind: 'executed', through: 1_000 },
    { kind: 'storage', isDiskFull: true },
    { kind: 'connection', peer: 1, up: true },
    { kind: 'turn-end' },
  ]);
  expect(buffer.size).toBe(0);
});

test('the input buffer bounds the number of reads, and drops cancelled ones', () => {
  const buffer = new InputBuffer(3);
  for (let read = 1; read <= 5; read += 1) buffer.add({ kind: 'read', read });
  buffer.add({ kind: 'cancel-read', read: 2 });
  buffer.add({ kind: 'cancel-read', read: 77 });
  expect(buffer.drain()).toEqual([
    { kind: 'read', read: 1 },
    { kind: 'read', read: 3 },
    { kind: 'cancel-read', read: 77 },
  ]);
});

test('the input buffer never drops requests for membership changes', () => {
  const buffer = new InputBuffer(1);
  const responses = [1, 2, 3].map((n) => ({
    kind: 'change-submission',
    submission: { n },
  }));
  for (const response of responses) buffer.add(response as Input);
  expect(buffer.drain()).toEqual(responses);
});

test('counts bytes replayed at startup toward retainBytes', () => {
  const MiB = 1024 * 1024;
  const options = { retainSlots: 1_000, retainBytes: 2 * MiB, spareSnapshots: 0 };
  const fixture = new Fixture(options, 100);
  fixture.inner.firstSlot = 1;
  for (const slot of [20, 40, 60, 80]) fixture.respond({ kind: 'replayed', slot, bytes: MiB });
  fixture.respond({ kind: 'snapshots', snapshots: [{ ...meta, slot: 80 }] });
  const before = fixture.inner.firstSlot;
  expect([before > 20, before <= 61]).toEqual([true, true]);
  // A report that arrives out of order is ignored.
  expect(fixture.respond({ kind: 'replayed', slot: 30, bytes: MiB })).toEqual([]);
});

test.each([
  { when: 'is full before the configuration starts', bytesFree: 0, firstSlot: 50, fetches: true },
  { when: 'is full just after a stop', bytesFree: 0, firstSlot: 11, fetches: true },
  { when: 'is full within the configuration', bytesFree: 0, firstSlot: 10, fetches: false },
  { when: 'has room', bytesFree: 2 ** 40, firstSlot: 50, fetches: false },
])('fetches a snapshot only if it cannot save one: the log $when', (scenario) => {
  const { bytesFree, fetches, firstSlot } = scenario;
  const peerLogs = { decidedThrough: 0, through: () => undefined };
  const inner = new FakeProtocol({ ...membership, firstSlot }, 10, () => peerLogs);
  const context = { ...createWrapperContext(3), logUsage: () => ({ bytesUsed: 1_000, bytesFree }) };
  const wrapper = new SnapshotProtocol(inner, context, resolveProtocolOptions({}));
  const query = { kind: 'query', neededSlot: 11, purpose: 'install' };
  const effects = wrapper.step({ kind: 'tick' }, 0);
  const messages = effects.flatMap((effect) => ('message' in effect ? [effect.message] : []));
  expect(messages).toEqual(fetches ? [query, query] : []);
});
