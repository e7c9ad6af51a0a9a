/** Tests the verdicts of `DivergenceDetector`, and how it exchanges digests with peers. */
import type { Effect, ReplicaId, Slot } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { DivergenceDetector } from '../../src/protocol/divergence-detector.ts';
import { SnapshotOutbox } from '../../src/protocol/snapshot-outbox.ts';
import type { SnapshotRequest, StateDigest, SnapshotMessage } from '../../src/messages.ts';
import { membershipOf } from './test-cluster.ts';

/** The detector of replica 1, in a group of the given size. */
class Fixture {
  readonly #out = new SnapshotOutbox();
  readonly #detector: DivergenceDetector;
  sent: { to: ReplicaId; message: SnapshotMessage }[] = [];
  requests: SnapshotRequest[] = [];

  constructor(members: number) {
    const ids = Array.from({ length: members }, (_, i) => i + 1);
    const membership = membershipOf(ids);
    const peers = () => ids.slice(1);
    this.#detector = new DivergenceDetector({ self: 1, peers, membership: () => membership });
  }

  saveLocal(slot: Slot, digest: string): this {
    this.#detector.onLocalDigest(toStateDigest(slot, digest), this.#out);
    return this.#collectEffects();
  }

  receive(from: ReplicaId, slot: Slot, digest: string, layout = 1): this {
    this.#detector.onPeerDigest(from, toStateDigest(slot, digest, layout), this.#out);
    return this.#collectEffects();
  }

  connect(peer: ReplicaId): this {
    this.#detector.onConnected(peer, this.#out);
    return this.#collectEffects();
  }

  get verdicts(): unknown[] {
    return this.requests.map(
      (request) => request.kind === 'diverged' && [request.verdict, request.others],
    );
  }

  #collectEffects(): this {
    for (const effect of this.#out.drain() as Effect[]) {
      if (effect.kind === 'layer-send') {
        this.sent.push({ to: effect.to, message: effect.message as SnapshotMessage });
      } else if (effect.kind === 'layer-request')
        this.requests.push(effect.request as SnapshotRequest);
    }
    return this;
  }
}

const toStateDigest = (slot: Slot, digest: string, layout = 1): StateDigest => ({
  slot,
  layout,
  digest,
});

test('reports nothing if the digests are equal, in any order of arrival', () => {
  const fixture = new Fixture(3)
    .receive(2, 10, 'a')
    .saveLocal(10, 'a')
    .receive(3, 10, 'a')
    .saveLocal(20, 'b');
  expect(fixture.receive(2, 20, 'b').requests).toEqual([]);
});

test('reports the verdict here if this replica differs from a quorum', () => {
  expect(
    new Fixture(3).saveLocal(10, 'a').receive(2, 10, 'b').receive(3, 10, 'b').verdicts,
  ).toEqual([
    ['unknown', [2]],
    ['this-replica', [2, 3]],
  ]);
  expect(
    new Fixture(3).receive(2, 10, 'b').receive(3, 10, 'b').saveLocal(10, 'a').verdicts,
  ).toEqual([['this-replica', [2, 3]]]);
});

test('reports the verdict elsewhere, once, if this replica agrees with a quorum', () => {
  const fixture = new Fixture(3)
    .saveLocal(10, 'a')
    .receive(2, 10, 'a')
    .receive(3, 10, 'b')
    .receive(3, 10, 'b');
  expect(fixture.verdicts).toEqual([['other-replica', [3]]]);
});

test('reports the verdict unknown if no quorum agrees', () => {
  expect(new Fixture(2).saveLocal(10, 'a').receive(2, 10, 'b').verdicts).toEqual([
    ['unknown', [2]],
  ]);
  const three = new Fixture(3).saveLocal(10, 'a').receive(2, 10, 'b').receive(3, 10, 'c');
  expect(three.verdicts).toEqual([['unknown', [2]]]);
  const five = new Fixture(5)
    .saveLocal(10, 'a')
    .receive(2, 10, 'b')
    .receive(3, 10, 'b')
    .receive(4, 10, 'a');
  expect(five.verdicts.every((entry) => Array.isArray(entry) && entry[0] === 'unknown')).toBe(true);
});

test('reports non-voters that differ, but does not count them toward a quorum', () => {
  const fixture = new Fixture(3).saveLocal(10, 'a');
  for (const observer of [7, 8, 9]) fixture.receive(observer, 10, 'b');
  expect(fixture.receive(2, 10, 'a').verdicts.at(-1)).toEqual(['other-replica', [7, 8, 9]]);
  expect(fixture.verdicts.flat()).not.toContain('this-replica');
});

test('does not compare digests of different slots or layouts', () => {
  const fixture = new Fixture(3).saveLocal(10, 'a').receive(2, 20, 'b').receive(3, 10, 'c', 2);
  expect(fixture.requests).toEqual([]);
});

test('broadcasts the local digest, and resends it when a peer reconnects', () => {
  const fixture = new Fixture(3).saveLocal(10, 'a');
  const message = { kind: 'digest', slot: 10, layout: 1, digest: 'a' };
  expect(fixture.sent).toEqual([2, 3].map((to) => ({ to, message })));
  fixture.connect(3);
  expect(fixture.sent.at(-1)).toEqual({ to: 3, message });
});

test('retains only the latest digests, and tolerates digests from hundreds of peers', () => {
  const fixture = new Fixture(3);
  for (let slot = 1; slot <= 9; slot += 1) fixture.saveLocal(slot, 'a');
  fixture.sent = [];
  fixture.connect(2);
  expect(fixture.sent.map(({ message }) => message.kind === 'digest' && message.slot)).toEqual([
    6, 7, 8, 9,
  ]);
  for (let peer = 1_000; peer < 1_600; peer += 1) fixture.receive(peer, 9, 'b');
  const last = fixture.requests.at(-1);
  expect(last?.kind === 'diverged' && last.verdict).toBe('unknown');
});
