/** Tests when a replica that has executed nothing takes a peer's snapshot, and when the log. */
import type { Membership } from '@rsl/core';
import type { Effect, Input, SnapshotMeta } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { type PeerMessage, type SnapshotResponse } from '../../src/messages.ts';
import { resolveProtocolOptions } from '../../src/protocol/protocol-options.ts';
import { SnapshotProtocol } from '../../src/protocol/snapshot-protocol.ts';
import { FakeProtocol } from './fake-protocol.ts';
import { createFakeSnapshot } from './fake-snapshot-service.ts';
import { createWrapperContext } from './wrapper-context.ts';
import { membershipOf } from './test-cluster.ts';
import { fetchStateOf } from './fetch-state.ts';

const options = resolveProtocolOptions();
const membership = membershipOf([1, 2, 3]);
const { meta } = createFakeSnapshot(100, 1_000, membership);
const value = { bytes: Uint8Array.of(1), checksum: 0 };

/** Requests its next slot from replica 1 on a `woken` input, and executes a reply. */
class LearningProtocol extends FakeProtocol {
  override step(input: Input, nowMs: number): readonly Effect[] {
    if (input.kind === 'message') return this.decide(1);
    if (input.kind !== 'woken') return super.step(input, nowMs);
    const fromSlot = this.dispatchedThrough + 1;
    return [{ kind: 'send', to: 1, message: { kind: 'learn-request', fromSlot, bytesMax: 100 } }];
  }
}

/** Replica 3, connected to replicas 1 and 2. */
class Joiner {
  readonly inner: LearningProtocol;
  readonly wrapper: SnapshotProtocol;
  #nowMs = 0;
  #requestId = 0;

  constructor(dispatchedThrough = 0, members: Membership = membership) {
    const logs = { decidedThrough: 0, through: () => undefined };
    this.inner = new LearningProtocol(members, dispatchedThrough, () => logs);
    this.wrapper = new SnapshotProtocol(this.inner, createWrapperContext(3), options);
    for (const peer of [1, 2]) this.step({ kind: 'connection', peer, up: true });
  }

  step(input: Input): readonly Effect[] {
    const effects = this.wrapper.step(input, this.#nowMs);
    for (const effect of effects) {
      if (effect.kind === 'snapshot-request' && 'requestId' in effect.request)
        this.#requestId = effect.request.requestId as number;
    }
    return effects;
  }

  wait(durationMs: number): void {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 50) {
      this.#nowMs += 50;
      this.step({ kind: 'tick' });
    }
  }

  /** Lets the protocol request its next slot. Returns the kinds of the messages that are sent. */
  request(): string[] {
    return this.step({ kind: 'woken' }).flatMap((effect) =>
      'message' in effect ? [(effect.message as PeerMessage).kind] : [],
    );
  }

  reply(): void {
    const fromSlot = this.inner.dispatchedThrough + 1;
    const slots = { fromSlot, values: [value], firstSlot: 1, decidedThrough: 200 };
    this.step({ kind: 'message', from: 1, message: { kind: 'learn-reply', ...slots } });
  }

  offer(from: number, ...snapshots: SnapshotMeta[]): void {
    const message: PeerMessage = { kind: 'offer', snapshots, isLeader: false };
    this.step({ kind: 'snapshot-message', from, message });
  }

  respond(response: SnapshotResponse): void {
    this.step({ kind: 'snapshot-response', response });
  }

  get requestId(): number {
    return this.#requestId;
  }

  /** Replica 1 replies with the first slot and has no snapshot. Replica 2 offers one. */
  startDownload(): this {
    this.request();
    this.reply();
    this.offer(1);
    this.offer(2, meta);
    this.offer(2, meta); // The fetcher sends a query of its own.
    this.wait(options.offerWaitMs);
    expect(fetchStateOf(this.wrapper)).toBe('copying');
    return this;
  }

  expectToUseLog(): void {
    expect(this.request()).toContain('learn-request');
    this.reply();
    expect(this.inner.dispatchedThrough).toBe(1);
    this.wait(50);
    expect(fetchStateOf(this.wrapper)).toBe('idle');
  }
}

test('installs a snapshot that any peer offers, and then continues with the log', () => {
  const joiner = new Joiner().startDownload();
  expect(joiner.request()).toEqual([]);
  joiner.reply();
  expect(joiner.inner.dispatchedThrough).toBe(0);
  joiner.respond({ kind: 'copied', meta, requestId: joiner.requestId });
  joiner.respond({ kind: 'installed', slot: 100, membership });
  expect(joiner.request()).toEqual(['learn-request']);
  joiner.reply();
  expect(joiner.inner.dispatchedThrough).toBe(101);
});

test('a replica that holds only the initial state of the group takes a newer snapshot', () => {
  const initialState = { slot: 50, digest: 'ab'.repeat(32) };
  const joiner = new Joiner(50, { ...membership, initialState }).startDownload();
  expect(joiner.inner.dispatchedThrough).toBe(50);
});

test('a replica that has executed a slot uses the log without asking for snapshots', () => {
  const joiner = new Joiner(1);
  expect(joiner.request()).toEqual(['learn-request']);
  joiner.reply();
  expect(joiner.inner.dispatchedThrough).toBe(2);
});

test('executes the reply as soon as all members have answered without a usable snapshot', () => {
  const joiner = new Joiner();
  expect(joiner.request()).toEqual(['query', 'query', 'learn-request']);
  joiner.reply();
  joiner.offer(1);
  expect(joiner.inner.dispatchedThrough).toBe(0);
  joiner.offer(2, { ...meta, layout: meta.layout + 1 });
  expect(joiner.inner.dispatchedThrough).toBe(1);
});

test.each([
  { silent: 'the sender', answering: 2, waitMs: options.stallMs },
  { silent: 'another member', answering: 1, waitMs: options.offerWaitMs },
])('executes the reply after $waitMs ms if $silent does not answer', ({ answering, waitMs }) => {
  const joiner = new Joiner();
  joiner.request();
  joiner.reply();
  joiner.offer(answering);
  joiner.wait(waitMs - 50);
  expect(joiner.inner.dispatchedThrough).toBe(0);
  joiner.wait(50);
  expect(joiner.inner.dispatchedThrough).toBe(1);
});

test('uses the log once the only peer with a snapshot disconnects', () => {
  const joiner = new Joiner().startDownload();
  joiner.step({ kind: 'connection', peer: 2, up: false });
  joiner.expectToUseLog();
});

test('uses the log after three failed downloads', () => {
  const joiner = new Joiner().startDownload();
  for (let i = 0; i < 3; i += 1) {
    expect(joiner.request()).toEqual([]);
    joiner.respond({ kind: 'copy-failed', code: 'RSL_STORAGE_FULL', requestId: joiner.requestId });
    joiner.wait(options.writeRetryMs);
  }
  joiner.expectToUseLog();
});

test('waits for a slow download, but uses the log if the download stalls', () => {
  const joiner = new Joiner().startDownload();
  const { requestId } = joiner;
  joiner.respond({ kind: 'copying', bytes: 0, requestId });
  joiner.wait(options.noSourceMs);
  const bytes = new Uint8Array(meta.bytes);
  const message: PeerMessage = { kind: 'chunk', digest: meta.digest, offset: 0, bytes };
  joiner.step({ kind: 'snapshot-message', from: 2, message });
  joiner.respond({ kind: 'written', bytes: meta.bytes, requestId });
  joiner.wait(options.noSourceMs);
  expect(joiner.request()).toEqual([]);
  joiner.wait(2 * options.stallMs);
  joiner.expectToUseLog();
});

test('cancels the download if its own vote supplies the first slot', () => {
  const joiner = new Joiner().startDownload();
  joiner.inner.decide(1);
  joiner.wait(50);
  expect(fetchStateOf(joiner.wrapper)).toBe('idle');
  expect(joiner.request()).toEqual(['learn-request']);
});

test('requests no chunk if the slot has arrived while the file was being opened', () => {
  const joiner = new Joiner().startDownload();
  joiner.inner.decide(1);
  const response = { kind: 'copying', bytes: 0, requestId: joiner.requestId } as const;
  const effects = joiner.step({ kind: 'snapshot-response', response });
  expect(effects.filter((effect) => 'message' in effect)).not.toContainEqual(
    expect.objectContaining({ message: expect.objectContaining({ kind: 'get' }) }),
  );
  expect(fetchStateOf(joiner.wrapper)).toBe('idle');
});
