/** Tests the verdicts of `DivergenceDetector`, and how it exchanges digests with peers. */
import type { Membership, ReplicaId, Slot } from '@rsl/core';
import type { Effect } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { DivergenceDetector } from '../../src/protocol/divergence-detector.ts';
import { SnapshotOutbox } from '../../src/protocol/snapshot-outbox.ts';
import type {
  DigestsMessage,
  SnapshotRequest,
  StateDigest,
  PeerMessage,
} from '../../src/messages.ts';
import { membershipOf } from './test-cluster.ts';

const options = { digestWaitMs: 1_000, queryIntervalMs: 100 };

/** The detector of replica 1, in a group of the given size. */
class Fixture {
  readonly #out = new SnapshotOutbox();
  readonly #detector: DivergenceDetector;
  sent: { to: ReplicaId; message: PeerMessage }[] = [];
  requests: SnapshotRequest[] = [];
  membership: Membership;
  readonly #peerDigests = new Map<ReplicaId, StateDigest[]>();
  #nowMs = 0;

  constructor(members: number) {
    const ids = Array.from({ length: members }, (_, i) => i + 1);
    this.membership = membershipOf(ids);
    const peers = () => ids.slice(1);
    this.#detector = new DivergenceDetector({
      runtimeDifferenceTo: () => undefined,
      self: 1,
      peers,
      options,
      membership: () => this.membership,
    });
  }

  saveLocal(slot: Slot, digest: string): this {
    this.#detector.onLocalDigest(toStateDigest(slot, digest), this.#nowMs, this.#out);
    return this.#collectEffects();
  }

  receive(from: ReplicaId, slot: Slot, digest: string, layout = 1): this {
    const digests = [...(this.#peerDigests.get(from) ?? []), toStateDigest(slot, digest, layout)];
    this.#peerDigests.set(from, digests);
    return this.receiveMessage(from, { digests });
  }

  receiveMessage(from: ReplicaId, fields: Partial<DigestsMessage>): this {
    this.#detector.onMessage(from, { ...noDigests, ...fields }, this.#nowMs, this.#out);
    return this.#collectEffects();
  }

  wait(ms: number): this {
    this.#nowMs += ms;
    this.#detector.onTick(this.#nowMs, this.#out);
    return this.#collectEffects();
  }

  install(): this {
    this.#detector.onInstalled(this.#nowMs, this.#out);
    return this.#collectEffects();
  }

  connect(peer: ReplicaId): this {
    this.#detector.onConnected(peer, this.#out);
    return this.#collectEffects();
  }

  get verdicts(): unknown[] {
    return this.requests.map((request) =>
      request.kind === 'diverged' ? [request.verdict, request.others] : request.kind,
    );
  }

  #collectEffects(): this {
    for (const effect of this.#out.drain() as Effect[]) {
      if (effect.kind === 'snapshot-send') {
        this.sent.push({ to: effect.to, message: effect.message as PeerMessage });
      } else if (effect.kind === 'snapshot-request')
        this.requests.push(effect.request as SnapshotRequest);
    }
    return this;
  }
}

const noDigests = { kind: 'digests', digests: [], hashingSlot: 0, isRequest: false } as const;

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
    'divergence-unresolved',
  ]);
  const three = new Fixture(3).saveLocal(10, 'a').receive(2, 10, 'b').receive(3, 10, 'c');
  expect(three.verdicts).toEqual([['unknown', [2]], ['unknown', [2, 3]], 'divergence-unresolved']);
  const five = new Fixture(5)
    .saveLocal(10, 'a')
    .receive(2, 10, 'b')
    .receive(3, 10, 'b')
    .receive(4, 10, 'a');
  expect(five.verdicts.every((entry) => Array.isArray(entry) && entry[0] === 'unknown')).toBe(true);
});

test('reports non-voters that differ, but does not count them toward a quorum', () => {
  const fixture = new Fixture(3).saveLocal(10, 'a');
  const observers = membershipOf([7, 8, 9]).members.map((m) => ({
    ...m,
    role: 'observer' as const,
  }));
  const { membership } = fixture;
  fixture.membership = { ...membership, members: [...membership.members, ...observers] };
  for (const observer of [7, 8, 9]) fixture.receive(observer, 10, 'b');
  expect(fixture.receive(2, 10, 'a').verdicts.at(-1)).toEqual(['other-replica', [7, 8, 9]]);
  expect(fixture.verdicts.flat()).not.toContain('this-replica');
  fixture.membership = membership;
  expect(fixture.wait(100).verdicts.at(-1)).toBe('divergence-ended');
});

test('does not compare digests of different slots or layouts', () => {
  const fixture = new Fixture(3).saveLocal(10, 'a').receive(2, 20, 'b').receive(3, 10, 'c', 2);
  expect(fixture.requests).toEqual([]);
});

test('waits for a missing digest, for as long as its member is computing it', () => {
  const fixture = new Fixture(3).saveLocal(10, 'a').receive(2, 10, 'b');
  for (let i = 0; i < 5; i += 1) fixture.wait(900).receiveMessage(3, { hashingSlot: 10 });
  expect(fixture.sent.at(-1)).toMatchObject({ to: 3, message: { isRequest: true } });
  expect(fixture.wait(900).verdicts).toEqual([['unknown', [2]]]);
  expect(fixture.wait(100).wait(100).verdicts.slice(1)).toEqual(['divergence-unresolved']);
  expect(fixture.receive(3, 10, 'a').verdicts.at(-1)).toEqual(['other-replica', [2]]);
});

test('a quorum that agrees in a later slot settles an earlier difference', () => {
  const fixture = new Fixture(3).saveLocal(10, 'a').receive(2, 10, 'b').saveLocal(20, 'c');
  expect(fixture.verdicts).toEqual([['unknown', [2]]]);
  expect(fixture.receive(3, 20, 'c').verdicts.at(-1)).toEqual(['other-replica', [2]]);
  expect(fixture.receive(2, 20, 'c').verdicts.at(-1)).toBe('divergence-ended');
});

test('a difference without a verdict outlasts a restart of the peer', () => {
  const fixture = new Fixture(3).saveLocal(10, 'a').receive(2, 10, 'b').receiveMessage(2, {});
  expect(fixture.verdicts).toEqual([['unknown', [2]]]);
  fixture.saveLocal(20, 'c').receiveMessage(2, { digests: [toStateDigest(20, 'c')] });
  expect(fixture.verdicts.at(-1)).toBe('divergence-ended');
});

test('a difference ends when this replica or the outvoted peer has replaced its state', () => {
  const differ = () => new Fixture(3).saveLocal(10, 'a').receive(2, 10, 'b');
  expect(differ().receive(3, 10, 'a').receiveMessage(2, {}).verdicts.at(-1)).toBe(
    'divergence-ended',
  );
  const installed = differ().install();
  expect(installed.verdicts.at(-1)).toBe('divergence-ended');
  expect(installed.sent.at(-1)?.message).toEqual(noDigests);
});

test('sends its digests when one is new, when a peer reconnects, and on request', () => {
  const fixture = new Fixture(3).saveLocal(10, 'a');
  const message = { ...noDigests, digests: [toStateDigest(10, 'a')] };
  expect(fixture.sent).toEqual([2, 3].map((to) => ({ to, message })));
  fixture.connect(3).receiveMessage(2, { isRequest: true });
  expect(fixture.sent.slice(2)).toEqual([
    { to: 3, message: { ...message, isRequest: true } },
    { to: 2, message },
  ]);
});

test('retains only the latest digests, and ignores the digests of non-members', () => {
  const fixture = new Fixture(3);
  for (let slot = 1; slot <= 9; slot += 1) fixture.saveLocal(slot, 'a');
  const digests = [6, 7, 8, 9].map((slot) => toStateDigest(slot, 'a'));
  expect(fixture.sent.at(-1)?.message).toMatchObject({ digests });
  for (let peer = 1_000; peer < 1_600; peer += 1) fixture.receive(peer, 9, 'b');
  expect(fixture.requests).toEqual([]);
});

test('compares the digests of new members after hundreds of members have come and gone', () => {
  const fixture = new Fixture(3).receive(2, 100, 'b');
  for (let id = 3; id <= 300; id += 1) {
    fixture.membership = membershipOf([1, 2, id]);
    fixture.receive(id, 100, 'b');
  }
  expect(fixture.saveLocal(100, 'a').verdicts).toEqual([['this-replica', [2, 300]]]);
});
