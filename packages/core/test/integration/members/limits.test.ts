/** Tests groups whose members have different limits and timings. */
import { withInternalOptions } from '@rsl/core/internal';
import { describe, expect, test } from 'vitest';
import { messageKinds } from '../../../src/codec/message-codec.ts';
import {
  commandOf,
  type Isolation,
  type MemberOptions,
  MixedGroup,
  outcomeOf,
} from '../../members/mixed-group.ts';

const KiB = 1024;
const tooLarge = 'RSL_COMMAND_TOO_LARGE';

const sized = (bytes: number): MemberOptions => ({
  limits: withInternalOptions({
    commandBytesMax: bytes,
    batchBytesMax: bytes,
    replyValueBytesMax: bytes,
  }),
});
const [smallBytes, largeBytes] = [64 * KiB, 2_048 * KiB];
const [small, large] = [sized(smallBytes), sized(largeBytes)];
/** A command that only a large member accepts. */
const bigBytes = 300 * KiB;

/** Starts a group that loses each frame that is far above its recipient's limits. */
async function startGroup(isolation: Isolation, members: MemberOptions[]): Promise<MixedGroup> {
  const group = new MixedGroup(isolation);
  group.delaysOf = (_, to, frame) => {
    const bytesMax = group.replicas.get(to)?.limits.commandBytesMax ?? Infinity;
    return frame.length <= 2 * bytesMax + 64 * KiB ? [0] : [];
  };
  return group.createGroup(members);
}

/** For values from before a limit was lowered, which every member must still handle. */
const deliverAll = (): number[] => [0];

const carriesValues = (frame: Uint8Array): boolean =>
  [messageKinds['2a'], messageKinds['learn-reply']].some(
    ([channel, kind]) => frame[2] === channel && frame[3] === kind,
  );

const untilLimit = (group: MixedGroup, bytes: number): Promise<void> =>
  group.untilAll(`a limit of ${bytes}`, ({ settings }) => settings.payloadBytesMax === bytes);

async function burst(group: MixedGroup, id: number, count: number, bytes: number) {
  const outcomes = Array.from({ length: count }, () => group.propose(id, 1, bytes));
  return [...new Set(await Promise.all(outcomes))];
}

describe.each(['inline', 'thread'] as const)('with isolation %s', (isolation) => {
  describe.each([
    ['leads', [large, small, small], 1],
    ['follows', [small, large, small], 2],
  ])('if the member with higher limits %s', (_, members, id) => {
    test('a command that only it can handle fails, and later commands execute', async () => {
      const group = await startGroup(isolation, members);
      const first = [group.propose(id, 1, bigBytes), group.propose(id)];
      expect(await Promise.all(first)).toEqual([tooLarge, 1]);
      expect(await group.propose(id, 1, smallBytes + 1)).toBe(tooLarge);
      expect(await group.proposeOnAll()).toEqual([1, 1, 1]);
      expect(group.leaderId).toBe(1);
    });

    test('its batches fit every member, from the first one on', async () => {
      const group = await startGroup(isolation, members);
      expect(await burst(group, id, 100, 8 * KiB)).toEqual([1]);
      expect(await burst(group, id, 100, 8 * KiB)).toEqual([1]);
      expect(await group.proposeOnAll()).toEqual([1, 1, 1]);
    });

    test('commands of exactly the limit execute, even if they share a batch', async () => {
      const group = await startGroup(isolation, members);
      const sizes = [smallBytes, smallBytes - 100, smallBytes, smallBytes / 2, smallBytes];
      const outcomes = await Promise.all(sizes.map((bytes) => group.proposeOnAll(1, bytes)));
      expect(new Set(outcomes.flat())).toEqual(new Set([1]));
    });
  });

  test('a new group accepts a large first command if all members do', async () => {
    const group = await startGroup(isolation, [large, large, large]);
    expect(await group.proposeOnAll(1, largeBytes)).toEqual([1, 1, 1]);
  });

  test('a member that is down keeps its limit across restarts, and then catches up', async () => {
    const group = await startGroup(isolation, [large, large, small]);
    await group.proposeOnAll();
    await group.stop(3);
    await group.wait(600);
    await group.start(1, { ...large, image: await group.save(1) });
    await group.start(2, large);
    expect(await group.proposeOnAll(1, bigBytes)).toEqual([tooLarge, tooLarge]);
    expect(await burst(group, 1, 100, 8 * KiB)).toEqual([1]);
    await group.start(3, small);
    expect(await group.propose(3)).toBe(1);
  });

  test('the limit rises with the last member, and falls with the first', async () => {
    const group = await startGroup(isolation, [small, small, small]);
    for (const id of [1, 2, 3]) {
      await group.proposeOnAll();
      expect(await group.proposeOnAll(1, bigBytes)).toEqual([tooLarge, tooLarge, tooLarge]);
      await group.start(id, large);
    }
    await untilLimit(group, largeBytes);
    expect(await group.proposeOnAll(1, bigBytes)).toEqual([1, 1, 1]);
    group.delaysOf = deliverAll;
    for (const id of [1, 2, 3]) {
      await group.start(id, small);
      expect(await group.proposeOnAll()).toEqual([1, 1, 1]);
      await untilLimit(group, smallBytes);
      expect(await group.proposeOnAll(1, bigBytes)).toEqual([tooLarge, tooLarge, tooLarge]);
    }
  });

  test('a member catches up on a decided value that exceeds its new limits', async () => {
    const group = await startGroup(isolation, [large, large, large]);
    await group.proposeOnAll();
    await group.stop(3);
    expect(await group.propose(1, 1, bigBytes)).toBe(1);
    group.delaysOf = deliverAll;
    await group.start(3, small);
    expect(await group.proposeOnAll()).toEqual([1, 1, 1]);
  });

  test("a client's oversized command does not fail the commands sent with it", async () => {
    const group = await startGroup(isolation, [large, small, small]);
    const client = await group.client(1);
    await client.propose(commandOf(1));
    const sizes = [1, smallBytes + 1, 1];
    const outcomes = sizes.map((bytes) => outcomeOf(client.propose(commandOf(1, bytes))));
    expect(await Promise.all(outcomes)).toEqual([1, tooLarge, 1]);
  });
});

test('a candidate with lower limits receives the undecided votes in parts', async () => {
  const group = await startGroup('inline', [large, large, small]);
  await group.proposeOnAll();
  await burst(group, 1, 8, 60 * KiB); // Opens the leader's window.
  // Only member 2 votes, and the leader does not learn of it.
  const deliver = group.delaysOf;
  group.delaysOf = (from, to) => (from === 1 && to === 2 ? [0] : []);
  const pending = burst(group, 1, 8, 60 * KiB);
  await group.wait(20);
  await group.stop(1);
  await pending;
  await group.start(2, { ...large, timings: { electionTimeoutMsMin: 2_000 } });
  group.delaysOf = deliver;
  expect(await group.propose(3)).toBe(1);
  expect(group.leaderId).toBe(3);
  expect(group.machine(3).commandCount).toBe(3 + 8 + 8 + 1);
});

test.each([
  ['proposes', 150, 4_000],
  ['reports', 4_000, 150],
])('a member %s a vote that exceeds its new limits', async (_, timeoutMs1, timeoutMs2) => {
  const group = await startGroup('inline', [large, large, large]);
  await group.proposeOnAll();
  group.delaysOf = deliverAll;
  // Only member 1 votes for the value, and every later quorum needs member 1.
  for (const id of [2, 3]) await group.stop(id);
  const pending = group.propose(1, 1, bigBytes);
  await group.wait(20);
  await group.start(1, { ...small, timings: { electionTimeoutMsMin: timeoutMs1 } });
  await pending;
  await group.start(2, { ...large, timings: { electionTimeoutMsMin: timeoutMs2 } });
  expect(await group.proposeOnAll()).toEqual([1, 1]);
  expect(group.machine(2).commandCount).toBe(3 + 1 + 2);
});

test('a command that must be resent fails if the limit has fallen meanwhile', async () => {
  const group = await startGroup('inline', [large, large, large]);
  await group.proposeOnAll();
  await group.stop(3);
  group.delaysOf = (_, __, frame) => (frame.length < bigBytes ? [0] : []);
  const outcome = group.propose(2, 1, bigBytes);
  await group.wait(20);
  await group.start(3, small);
  await untilLimit(group, smallBytes);
  await group.stop(1);
  expect(await outcome).toBe(tooLarge);
});

test('a command executes if its follower has not yet learned of a lower limit', async () => {
  const group = await startGroup('inline', [large, large, large, large, large]);
  await group.proposeOnAll();
  // Member 2 neither sees member 3 nor receives values, so it never learns the lower limit.
  const deliver = group.delaysOf;
  group.network.isReachable = (a, b) => a * b !== 6;
  group.network.updateConnections();
  group.delaysOf = (from, to, frame) =>
    to === 2 && carriesValues(frame) ? [] : deliver(from, to, frame);
  await group.start(3, small);
  await group.clock.until(
    'a lower limit',
    () => group.replica(1).status().settings.payloadBytesMax === smallBytes,
  );
  const outcome = group.propose(2, 1, bigBytes);
  await group.wait(100);
  group.delaysOf = deliverAll;
  expect(await outcome).toBe(1);
  expect(await group.propose(3)).toBe(1);
});

test.each<[string, MemberOptions]>([
  ['a short pipeline', { limits: { slotsInFlightMax: 1 } }],
  ['one command per batch', { limits: withInternalOptions({ batchCommandsMax: 1 }) }],
  ['quiescence', { timings: { quiesceAfterMs: 400 } }],
  [
    'a long lease',
    { lease: { durationMs: 390, drift: 0.01 }, timings: { electionTimeoutMsMin: 400 } },
  ],
  ['slow heartbeats', { timings: { heartbeatMs: 500, electionTimeoutMsMin: 1_500 } }],
  ['rare statuses', { timings: withInternalOptions({ statusIntervalMs: 60_000 }) }],
])('a group works and keeps its leader if only some members have %s', async (_, options) => {
  const slow = { timings: { electionTimeoutMsMin: 4_000 } };
  for (const members of [
    [options, slow, slow],
    [{}, options, options],
  ]) {
    const group = await startGroup('inline', members);
    await group.proposeOnAll();
    await group.start(3, members[0] === options ? {} : options);
    const { ballot } = group.replica(1).status();
    await group.wait(1_600);
    const outcomes = await Promise.all([1, 2, 3].map((id) => burst(group, id, 20, 40 * KiB)));
    expect(outcomes).toEqual([[1], [1], [1]]);
    await Promise.all([1, 2, 3].map((id) => group.replica(id).barrier('linearizable')));
    expect(group.replica(1).status().ballot).toEqual(ballot);
    expect(group.alarmLog).toEqual([]);
    for (const id of [1, 2, 3]) await group.stop(id);
  }
});

test('a new leader that lags does not raise the limit of a member that is down', async () => {
  const medium = sized(4 * smallBytes);
  const slow = { ...large, timings: { electionTimeoutMsMin: 4_000 } };
  const group = await startGroup('inline', [large, large, large, slow, slow]);
  await group.proposeOnAll();
  await group.wait(600);
  await group.stop(2);
  await group.start(3, small);
  await untilLimit(group, smallBytes);
  await group.proposeOnAll();
  await group.wait(600);
  for (const id of [3, 1]) await group.stop(id);
  // Member 2 starts to lead with the old settings, and its own limit is below those.
  const deliver = group.delaysOf;
  group.delaysOf = (from, to, frame) => (carriesValues(frame) ? [20] : deliver(from, to, frame));
  await group.start(2, medium);
  expect(await group.proposeOnAll()).toEqual([1, 1, 1]);
  expect(group.leaderId).toBe(2);
  expect(group.replica(2).status().settings.payloadBytesMax).toBe(smallBytes);
});
