/** Tests the verdicts on digests of the state, and when they make a replica refuse calls. */
import { expect, test } from 'vitest';
import { ChecksumHistory } from '../../codec/checksum-history.ts';
import { DigestHistory } from '../../codec/digest-history.ts';
import type { StatusRequest } from '../../codec/status-codec.ts';
import { emptyMembership, type Member, type ReplicaId } from '../../paxos/membership.ts';
import type { Slot } from '../../paxos/slot.ts';
import type { Alarm } from '../../ports/alarm.ts';
import type { DivergenceRequest } from '../../ports/optional-parts.ts';
import { PeerTable } from '../admission/peer-table.ts';
import { MembershipTracker } from '../membership-tracker.ts';
import { DivergenceDetector } from './divergence-detector.ts';
import { DivergenceMonitor } from './divergence-monitor.ts';
import { DivergenceRecord } from './divergence-record.ts';

const memberOf = (id: ReplicaId, fields: Partial<Member> = {}): Member => ({
  id,
  store: `store-${id}`,
  role: 'voter',
  addresses: {},
  ...fields,
});

/** The monitor of replica 1, in a group of the given size. */
class Fixture {
  readonly #tracker = new MembershipTracker(1);
  readonly #monitor: DivergenceMonitor;
  readonly #peers = new Map<ReplicaId, { runId: number; digests?: DigestHistory }>();
  #nowMs = 0;
  readonly ownDigests = new DigestHistory();
  readonly verdicts: unknown[] = [];
  alarms: readonly Alarm[] = [];
  refusesCalls = false;
  isEnforced = true;

  constructor(size: number) {
    const sendToService = ({ request }: { request: DivergenceRequest }) =>
      this.verdicts.push(request.kind === 'diverged' ? [request.verdict, request.others] : 'ended');
    this.#monitor = new DivergenceMonitor({
      self: 1,
      clock: { nowMs: () => this.#nowMs },
      timings: { statusIntervalMs: 100 },
      installed: { jsRuntime: 'Node' },
      tracker: this.#tracker,
      peers: new PeerTable({ id: 1, store: 'store-1' }, this.#tracker),
      poller: { requestAll() {}, lastReplyOf() {} },
      quiescence: { wake() {} },
      alarms: { set: (_: object, alarms: Alarm[]) => (this.alarms = alarms) },
      checksumDetector: new DivergenceDetector<ChecksumHistory>(1),
      ownDigests: this.ownDigests,
      record: new DivergenceRecord(() => {}, undefined),
      application: {
        progress: { checksums: new ChecksumHistory() },
        setDivergence: (error?: Error) => (this.refusesCalls = error !== undefined),
        sendToService,
      },
    } as never);
    this.setMembers(Array.from({ length: size }, (_, i) => memberOf(i + 1)));
  }

  get verdict(): unknown {
    return this.verdicts.at(-1);
  }

  setMembers(members: Member[]): this {
    const number = this.#tracker.membership.number + 1;
    this.#tracker.setMembership({ ...emptyMembership, number, members });
    this.#monitor.onMembership(this.#tracker.membership);
    return this.wait(100);
  }

  hash(slot: Slot, digest: string): this {
    const policy = { isEnforced: this.isEnforced, waitMs: 1_000 };
    this.#monitor.onOwnDigest({ kind: 'state-digest', slot, layout: 1, digest, ...policy });
    return this;
  }

  receive(from: ReplicaId, slot: Slot, digest: string, layout = 1): this {
    return this.send(from, (digests) => digests.add({ slot, layout, digest }));
  }

  /** Delivers a status request from a peer, after `change` has updated that peer's digests. */
  send(from: ReplicaId, change: (digests: DigestHistory) => void): this {
    const { digests: previous, runId = 1 } = this.#peers.get(from) ?? {};
    const digests = Object.assign(new DigestHistory(), previous);
    change(digests);
    this.#peers.set(from, { runId, digests });
    this.#monitor.onRequest(memberOf(from), { id: { runId }, digests } as StatusRequest);
    return this;
  }

  restart(id: ReplicaId): this {
    const runId = (this.#peers.get(id)?.runId ?? 1) + 1;
    this.#peers.set(id, { runId });
    this.#monitor.onRequest(memberOf(id), { id: { runId } } as StatusRequest);
    return this;
  }

  install(slot: Slot): this {
    this.#monitor.onSnapshotInstalled(slot);
    return this.wait(100);
  }

  wait(ms: number): this {
    this.#monitor.onTick((this.#nowMs += ms));
    return this;
  }
}

/** Replicas 1 and 2 differ in slot 10. */
const dispute = (size = 3): Fixture => new Fixture(size).hash(10, 'a').receive(2, 10, 'b');

test('reports nothing if the digests are equal, in any order of arrival', () => {
  const fixture = new Fixture(3).receive(2, 10, 'a').hash(10, 'a').receive(3, 10, 'a');
  expect(fixture.hash(20, 'b').receive(2, 20, 'b').verdicts).toEqual([]);
});

test('does not compare digests of different slots or layouts', () => {
  const fixture = new Fixture(3).hash(10, 'a').receive(2, 20, 'b').receive(3, 10, 'c', 2);
  expect(fixture.verdicts).toEqual([]);
});

test('blames this replica if it differs from a quorum', () => {
  const blamed = ['this-replica', [2, 3]];
  expect(dispute().receive(3, 10, 'b').verdicts).toEqual([['unknown', [2]], blamed]);
  const last = new Fixture(3).receive(2, 10, 'b').receive(3, 10, 'b').hash(10, 'a');
  expect(last).toMatchObject({ verdicts: [blamed], refusesCalls: true });
});

test('blames the other replica, once, if a quorum agrees with this one', () => {
  const fixture = new Fixture(3).hash(10, 'a').receive(2, 10, 'a').receive(3, 10, 'b').wait(100);
  expect(fixture.verdicts).toEqual([['other-replica', [3]]]);
  expect(fixture).toMatchObject({ alarms: [{ kind: 'diverged', member: 3 }], refusesCalls: false });
});

test('refuses calls at once if all digests are in, and no quorum agrees', () => {
  expect(dispute(2).refusesCalls).toBe(true);
  expect(dispute().receive(3, 10, 'c')).toMatchObject({
    verdict: ['unknown', [2, 3]],
    refusesCalls: true,
  });
  const five = dispute(5).receive(3, 10, 'b').receive(4, 10, 'a');
  expect(five).toMatchObject({ verdict: ['unknown', [2, 3]], refusesCalls: false });
});

test('waits for a missing digest, for as long as its member is computing it', () => {
  const fixture = dispute();
  for (let i = 0; i < 5; i += 1) fixture.wait(900).send(3, (digests) => (digests.hashingSlot = 10));
  expect(fixture.wait(900).refusesCalls).toBe(false);
  expect(fixture.wait(100).refusesCalls).toBe(true);
  expect(fixture.receive(3, 10, 'a')).toMatchObject({
    verdict: ['other-replica', [2]],
    refusesCalls: false,
  });
});

test('only reports a difference that is not enforced', () => {
  const fixture = Object.assign(new Fixture(3), { isEnforced: false });
  fixture.hash(10, 'a').receive(2, 10, 'b').wait(5_000).receive(3, 10, 'b');
  expect(fixture).toMatchObject({ verdict: ['this-replica', [2, 3]], refusesCalls: false });
});

test('reports observers that differ, but does not count them toward a quorum', () => {
  const observers = [7, 8, 9].map((id) => memberOf(id, { role: 'observer' }));
  const fixture = new Fixture(3).setMembers([...[1, 2, 3].map((id) => memberOf(id)), ...observers]);
  fixture.hash(10, 'a');
  for (const { id } of observers) fixture.receive(id, 10, 'b');
  expect(fixture.verdict).toEqual(['unknown', [7, 8, 9]]);
  expect(fixture.receive(2, 10, 'a').verdict).toEqual(['other-replica', [7, 8, 9]]);
});

test('a quorum that agrees in a later slot settles an earlier difference', () => {
  const fixture = dispute().hash(20, 'c');
  expect(fixture.receive(3, 20, 'c').verdict).toEqual(['other-replica', [2]]);
  expect(fixture.receive(2, 20, 'c').verdict).toBe('ended');
});

test('a difference without a verdict outlasts a restart of the peer', () => {
  const fixture = dispute().restart(2).wait(1_000);
  expect(fixture).toMatchObject({ verdicts: [['unknown', [2]]], refusesCalls: true });
  fixture.hash(20, 'c').receive(2, 20, 'c');
  expect(fixture).toMatchObject({ verdict: 'ended', refusesCalls: false });
});

test('the digest of a member that has restarted still counts toward a quorum', () => {
  expect(dispute().restart(2).receive(3, 10, 'b').verdict).toEqual(['this-replica', [2, 3]]);
  const confirmed = new Fixture(3).hash(10, 'a').receive(3, 10, 'a').restart(3);
  expect(confirmed.receive(2, 10, 'b').verdict).toEqual(['other-replica', [2]]);
});

test('a verdict outlasts a restart of a member of its quorum', () => {
  const fixture = dispute().receive(3, 10, 'a').restart(3).receive(3, 15, 'x').wait(5_000);
  fixture.hash(20, 'c').receive(2, 20, 'd').wait(5_000);
  expect(fixture.verdicts).toEqual([
    ['unknown', [2]],
    ['other-replica', [2]],
  ]);
  expect(fixture.refusesCalls).toBe(false);
});

test('a difference ends when this replica or the outvoted peer has replaced its state', () => {
  const outvoted = () => dispute().receive(3, 10, 'a');
  expect(outvoted().restart(2)).toMatchObject({ verdict: 'ended', alarms: [] });
  expect(outvoted().send(2, (digests) => digests.restart(15)).verdict).toBe('ended');
  expect(dispute().restart(2).receive(3, 10, 'a').verdict).toBe('ended');
  expect(dispute(2).install(15)).toMatchObject({ verdict: 'ended', refusesCalls: false });
});

test.each([
  { successor: 'another ID', member: memberOf(4) },
  { successor: 'the same ID', member: memberOf(2, { store: 'another' }) },
])('drops the digests of a member that is replaced by one with $successor', ({ member }) => {
  const fixture = dispute()
    .wait(1_000)
    .setMembers([memberOf(1), member, memberOf(3)]);
  expect(fixture).toMatchObject({ verdict: 'ended', refusesCalls: false });
  // The removed member still sends its digest, which must not complete a quorum.
  expect(fixture.send(2, () => {}).receive(3, 10, 'b').verdict).toEqual(['unknown', [3]]);
});

test('retains only the latest digests', () => {
  const fixture = new Fixture(3);
  for (let slot = 1; slot <= 9; slot += 1) fixture.hash(slot, 'a');
  expect(fixture.ownDigests.digests.map(({ slot }) => slot)).toEqual([6, 7, 8, 9]);
});
