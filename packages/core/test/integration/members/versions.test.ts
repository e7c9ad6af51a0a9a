/** Tests groups whose members support different versions. */
import { describe, expect, test } from 'vitest';
import type { Replica } from '@rsl/core';
import { ByteReader, ByteWriter } from '../../../src/codec/bytes.ts';
import { sealBatch } from '../../../src/codec/batch.ts';
import { engineMessageKinds } from '../../../src/codec/engine-codec.ts';
import { type GroupSettings, initialGroupSettings } from '../../../src/codec/group-settings.ts';
import { encodeSubBatch } from '../../../src/codec/sub-batch.ts';
import * as codec from '../../../src/codec/status-codec.ts';
import { StateMachineRunner } from '../../../src/application/state-machine-runner.ts';
import { Compatibility } from '../../../src/engine/members/compatibility.ts';
import { defaultLimits } from '../../../src/limits.ts';
import { zeroBallot } from '../../../src/paxos/ballot.ts';
import { emptyMembership, type Membership } from '../../../src/paxos/membership.ts';
import { ProposalQueue } from '../../../src/proposals/proposal-queue.ts';
import { encodeControl } from '../../../src/sessions/control.ts';
import { commandOf, MixedGroup, outcomeOf, VersionedMachine } from '../../members/mixed-group.ts';

const [v1, v2] = [{ version: 1 }, { version: 2 }];
const refused = 'RSL_VERSION_NOT_ACTIVE';
const tooOld = {
  code: 'RSL_INCOMPATIBLE',
  message: expect.stringMatching(/runs application version 2, .* only up to version 1/),
};

const untilVersion = (group: MixedGroup, version: number): Promise<void> =>
  group.untilAll(`version ${version}`, ({ settings }) => settings.applicationVersion === version);

function proposeMany(target: Pick<Replica, 'proposeMany'>, versions: number[]): Promise<unknown[]> {
  return new Promise((resolve) => {
    const outcomes = new Map<number, unknown>();
    const settle = (i: number, outcome: unknown): void => {
      outcomes.set(i, outcome);
      if (outcomes.size === versions.length) resolve(versions.map((_, j) => outcomes.get(j)));
    };
    target.proposeMany(
      versions.map((version) => commandOf(version)),
      { result: (i, [version]) => settle(i, version), error: (i, error) => settle(i, error.code) },
    );
  });
}

describe.each(['inline', 'thread'] as const)('with isolation %s', (isolation) => {
  test('the version rises at one slot, once the last voter supports it', async () => {
    const group = await new MixedGroup(isolation).createGroup([v1, v1, v1]);
    for (const id of [1, 2, 3]) {
      expect(await group.proposeOnAll()).toEqual([1, 1, 1]);
      await group.start(id, v2);
    }
    await untilVersion(group, 2);
    expect(await group.proposeOnAll(2)).toEqual([2, 2, 2]);
    const firstSlots = [1, 2, 3].map(
      (id) => group.machine(id).slots.find(({ version }) => version === 2)?.slot,
    );
    expect(new Set(firstSlots).size).toBe(1);
    expect(group.alarmLog).toEqual([]);
  });

  test('a voter that is down holds the version, since it may return downgraded', async () => {
    const group = await new MixedGroup(isolation).createGroup([v2, v1, v2]);
    await group.proposeOnAll();
    await group.stop(3);
    await group.start(2, v2);
    await group.wait(1_000);
    expect(await group.proposeOnAll()).toEqual([1, 1]);
    await group.start(3, v1);
    expect(await group.proposeOnAll()).toEqual([1, 1, 1]);
  });

  test('groupVersionMax holds the version, so that an upgrade can be rolled back', async () => {
    const held = { version: 2, groupVersionMax: 1 };
    const group = await new MixedGroup(isolation).createGroup([v2, v2, held]);
    expect(await group.proposeOnAll(2)).toEqual([refused, refused, refused]);
    await group.start(2, v1);
    expect(await group.proposeOnAll()).toEqual([1, 1, 1]);
    await group.start(2, v2);
    await group.start(3, v2);
    await untilVersion(group, 2);
    await group.start(1, held);
    expect(await group.proposeOnAll(2)).toEqual([2, 2, 2]);
  });

  test('a new group runs its first command at its version, even if a status is late', async () => {
    const group = new MixedGroup(isolation);
    const [channel, kind] = engineMessageKinds['status-reply'];
    group.delaysOf = (from, _, frame) =>
      from === 3 && frame[2] === channel && frame[3] === kind ? [800] : [0];
    await group.createGroup([v2, v2, v2]);
    expect(await group.proposeOnAll(2)).toEqual([2, 2, 2]);
  });

  test('a new group runs its first command at its version, even an exclusive one', async () => {
    const group = await new MixedGroup(isolation).createGroup([v2]);
    const result = group.replica(1).propose(commandOf(2), { exclusive: true });
    expect(await outcomeOf(result)).toBe(2);
    // Slot 1 changed the settings.
    expect(group.machine(1).slots.at(-1)?.slot).toBe(2);
  });

  test('a new group starts without a member that fails right after its creation', async () => {
    const group = await new MixedGroup(isolation).createGroup([v1, v1, v1]);
    await group.untilAll('admitted', ({ state }) => state !== 'waiting');
    await group.stop(3);
    expect(await group.proposeOnAll()).toEqual([1, 1]);
  });

  test.each([
    ['an upgraded leader', 1],
    ['an upgraded follower', 2],
    ['an old member', 3],
  ])('newer and unknown commands are refused alike through %s', async (_, id) => {
    const group = await new MixedGroup(isolation).createGroup([v2, v2, v1]);
    const replica = group.replica(id);
    const [session, client] = [await replica.openSession(), await group.client(id)];
    const versions = [1, 2, 9, 1];
    const expected = [1, refused, refused, 1];
    for (const target of [replica, session, client]) {
      const results = versions.map((version) => outcomeOf(target.propose(commandOf(version))));
      expect(await Promise.all(results)).toEqual(expected);
      expect(await proposeMany(target, versions)).toEqual(expected);
    }
    await group.wait(1_100);
    expect([1, 2, 3].map((member) => group.machine(member).commandCount)).toEqual([12, 12, 12]);
    expect(group.alarmLog).toEqual([]);
  });

  test('a replica that is too old for its log does not start', async () => {
    const group = await new MixedGroup(isolation).createGroup([v2]);
    await group.propose(1, 2);
    await group.wait(600);
    await expect(group.start(1, v1)).rejects.toMatchObject(tooOld);
    expect(group.machine(1).slots).toEqual([]);
    await group.start(1, v2);
    expect(await group.propose(1, 2)).toBe(2);
  });

  test('a snapshot carries the version, and an older replica does not load it', async () => {
    const group = await new MixedGroup(isolation).createGroup([v2, v2, v2]);
    await group.proposeOnAll(2);
    await group.wait(600);
    const image = await group.save(1);
    await expect(group.start(1, { ...v1, image })).rejects.toMatchObject(tooOld);
    expect(group.machine(1).loadedVersion).toBeUndefined();
    // With a voter down, only the snapshot can supply the version.
    await group.stop(3);
    await group.start(1, { ...v2, image });
    expect(group.machine(1).loadedVersion).toBe(2);
    expect(await group.proposeOnAll(2)).toEqual([2, 2]);
  });

  test("a replica stops when a peer's status shows that it is too old", async () => {
    const group = await new MixedGroup(isolation).createGroup([v2, v2, v1]);
    await group.proposeOnAll();
    // Member 3 receives only statuses, so its log never shows the new version.
    const [statusChannel] = engineMessageKinds['status-reply'];
    group.delaysOf = (_, to, frame) => (to !== 3 || frame[2] === statusChannel ? [0] : []);
    await group.start(3, v2);
    await group.clock.until('version 2', () => group.machine(2).slots.at(-1)?.version === 2);
    await group.start(3, v1);
    await group.clock.until('a stop', () => group.replica(3).status().state === 'stopped');
    expect(group.replica(3).status()).toMatchObject({
      reason: tooOld,
      settings: { applicationVersion: 1 },
    });
    expect(await group.propose(2, 2)).toBe(2);
  });
});

test('a quiescent group raises its version without a command, and quiesces again', async () => {
  const timings = { quiesceAfterMs: 400 };
  const members = [v2, v2, v1].map((member) => ({ ...member, timings }));
  const group = await new MixedGroup().createGroup(members);
  await group.untilAll('quiescence', ({ isQuiescent }) => isQuiescent);
  await group.wait(60_000);
  await group.start(3, { ...v2, timings });
  await untilVersion(group, 2);
  await group.untilAll('quiescence', ({ isQuiescent }) => isQuiescent);
});

describe('a change of settings', () => {
  function createRunner(): [StateMachineRunner, (change: Partial<GroupSettings>) => void] {
    const proposals = new ProposalQueue({ self: 1, runId: 1, limits: defaultLimits });
    const runner = new StateMachineRunner(new VersionedMachine(2), 1, proposals);
    const header = { origin: 0, runId: 0, firstSequence: 0, isControl: true };
    const execute = (change: Partial<GroupSettings>): void => {
      const settings = { ...initialGroupSettings, ...change };
      const subBatch = encodeSubBatch(header, [encodeControl({ kind: 'settings', settings })]);
      runner.execute(runner.executedThrough + 1, sealBatch(1, zeroBallot, [subBatch]), true);
    };
    return [runner, execute];
  }

  test('never lowers the version', () => {
    const [runner, execute] = createRunner();
    execute({ applicationVersion: 2 });
    execute({ applicationVersion: 1, payloadBytesMax: 7 });
    expect(runner.settings).toMatchObject({ applicationVersion: 2, payloadBytesMax: 7 });
  });

  test('a replica stops if it does not support the new protocol version of its group', () => {
    const [, execute] = createRunner();
    expect(() => execute({ protocolVersion: 3 })).toThrow(/runs protocol version 3, .* version 2/);
  });
});

const replyOf = (supported: Partial<GroupSettings>): codec.StatusReply => ({
  kind: 'status-reply',
  jsRuntime: 'Node',
  election: undefined,
  requestId: { runId: 1, sentAtMs: 2, sentAtWallMs: 3 },
  runId: 4,
  wallMs: 5,
  supported: { ...initialGroupSettings, ...supported },
  settings: initialGroupSettings,
  membersMax: 31,
  firstSlot: 1,
  executedThrough: 0,
  votePayload: 0n,
  isLogFull: false,
  lastSlot: 0,
  skips: [],
  hasSnapshots: true,
  hasConfigChange: false,
  checksums: undefined,
});

test('a status with fields that a later version has appended is readable', () => {
  const agreement = {
    runtime: 'a',
    answerMode: 'holding',
    startedThrough: 2,
    mixedThrough: 1,
  } as const;
  const reply = { ...replyOf({ protocolVersion: 2 }), agreement };
  const request = {
    kind: 'status-request',
    id: reply.requestId,
    checksumsThrough: 9,
    wantsNewEvidence: false,
  } as const;
  const roundTrip = <T>(write: (out: ByteWriter) => void, read: (reader: ByteReader) => T): T => {
    const out = new ByteWriter();
    write(out);
    out.u64(77);
    const reader = new ByteReader(out.copy());
    const message = read(reader);
    reader.end();
    return message;
  };
  expect(roundTrip((out) => codec.writeStatusReply(reply, out), codec.readStatusReply)).toEqual(
    reply,
  );
  expect(
    roundTrip((out) => codec.writeStatusRequest(request, out), codec.readStatusRequest),
  ).toEqual(request);
});

test('the group chooses the highest versions that all current voters support', () => {
  const newer = replyOf({ applicationVersion: 2, protocolVersion: 2 });
  const replies = new Map([
    [2, newer],
    [3, replyOf({})],
  ]);
  const poller = { lastReplyOf: replies.get.bind(replies), hasStatusOf: replies.has.bind(replies) };
  const tracker = { membership: emptyMembership };
  const application = { progress: { dueCosts: [] } };
  const compatibility = new Compatibility(
    { self: 1, application, poller, tracker } as never,
    newer,
  );
  const versionsWith = (voters: number[], observers: number[] = []): number[] => {
    const members = [...voters, ...observers].map((id) => {
      const role = voters.includes(id) ? 'voter' : 'observer';
      return { id, role, store: String(id), addresses: {} } as Membership['members'][number];
    });
    tracker.membership = { ...emptyMembership, members };
    compatibility.update();
    const target = compatibility.targetSettings(initialGroupSettings);
    return [target.protocolVersion, target.applicationVersion];
  };
  expect(versionsWith([1, 2, 3])).toEqual([1, 1]);
  expect(versionsWith([1, 2])).toEqual([2, 2]);
  expect(versionsWith([1, 2], [3])).toEqual([2, 2]);
  expect(versionsWith([1, 2, 4])).toEqual([1, 1]);
});
