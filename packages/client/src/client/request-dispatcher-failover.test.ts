/** Tests how RequestDispatcher handles unresponsive replicas and oversized commands. */
import {
  sendResults,
  createConnectedFixture,
  createConnectedFixtureAt,
  bytes,
  takeCommands,
  openSession,
  createFixture,
} from '@rsl/fixtures/client/request-dispatcher.ts';
import { expect, test } from 'vitest';
import { defaultClientTimings } from './client-options.ts';

const { responseTimeoutMsMax, responseTimeoutMsMin } = defaultClientTimings;

test('does not blame a replica for the time in which its own process was blocked', async () => {
  const { replicas, wait } = await createConnectedFixture('x');
  await wait(20);
  await wait(2 * responseTimeoutMsMin);
  expect(replicas.last.isClosed).toBe(false);
});

test('does not time out a handshake during which its own process was blocked', async () => {
  const { replicas, turn, wait } = createFixture();
  await turn();
  await wait(2 * defaultClientTimings.connectTimeoutMs);
  expect(replicas.all[0]?.isClosed).toBe(false);
});

test('leaves an unresponsive replica, doubling the timeout each time', async () => {
  const { outcomes, propose, replicas, turn, wait } = createFixture(['a', 'b', 'c'], 60_000);
  await turn();
  replicas.last.acceptConnection();
  propose('x');
  await turn();
  await openSession(replicas.last, turn);
  const waits: number[] = [];
  const visited: string[] = [];
  for (let moves = 0; moves < 5; moves += 1) {
    const current = replicas.last;
    visited.push(current.address);
    let waited = 0;
    // The changes of watches do not count as responses.
    for (; !current.isClosed && waited <= 2 * responseTimeoutMsMax; waited += 20) {
      current.send({ kind: 'changes', slot: 1, isConfirmed: true, ageMs: 0, changes: [] });
      await wait(20);
    }
    waits.push(waited);
    for (let i = 0; replicas.last === current && i < 100; i += 1) await wait(20);
    replicas.last.acceptConnection();
    await wait(0);
    expect(replicas.last.takeReceived('commands')).toHaveLength(1);
    if (moves === 3) {
      // A single response resets the timeout to its minimum.
      sendResults(replicas.last, 1, 'done');
      propose('y');
      await turn();
    }
  }
  const expected = [
    responseTimeoutMsMin,
    2 * responseTimeoutMsMin,
    responseTimeoutMsMax,
    responseTimeoutMsMax,
    responseTimeoutMsMin,
  ];
  for (const [i, ms] of expected.entries()) {
    expect(waits[i]).toBeGreaterThanOrEqual(ms);
    expect(waits[i]).toBeLessThanOrEqual(ms + 40);
  }
  expect(visited[3]).toBe(visited[0]);
  expect(new Set(visited.slice(0, 3)).size).toBe(3);
  expect(outcomes.filter((text) => text.startsWith('x'))).toEqual(['x: done']);
});

test('stays with a replica that has nothing outstanding or keeps responding', async () => {
  const { propose, replicas, turn, wait } = await createConnectedFixture('x');
  const current = replicas.last;
  sendResults(current, 1, '1');
  for (let i = 0; i < 20; i += 1) {
    current.takeReceived('request').map(({ number }) => {
      current.send({ kind: 'response', number, slot: 0, bytes: new Uint8Array(0) });
    });
    await wait(responseTimeoutMsMin / 2);
  }
  propose('y', 'z', 'a');
  await turn();
  for (const sequence of [2, 3]) {
    await wait(responseTimeoutMsMin - 1);
    sendResults(current, sequence, 'done');
  }
  await wait(responseTimeoutMsMin - 1);
  expect(current.isClosed).toBe(false);
});

test('resends an unanswered request to another replica', async () => {
  const { dispatcher, replicas, turn, wait } = await createConnectedFixtureAt(['a', 'b']);
  const response = dispatcher.request({ what: 'status' }, 9_000);
  await turn();
  const silent = replicas.last;
  for (let i = 0; replicas.last === silent && i < 500; i += 1) await wait(20);
  replicas.last.acceptConnection();
  await wait(0);
  const [resent] = replicas.last.takeReceived('request');
  replicas.last.send({
    kind: 'response',
    number: resent?.number ?? 0,
    slot: 3,
    bytes: bytes('yes'),
  });
  expect(await response).toMatchObject({ slot: 3 });
});

test("rejects a command above the replica's size limit without sending it", async () => {
  const { outcomes, propose, replicas, turn } = await createConnectedFixture('x');
  takeCommands(replicas.last);
  expect(() => propose('y'.repeat(1_001))).toThrow(/1001 bytes .* commandBytesMax, 1000/);
  propose('z'.repeat(1_000));
  await turn();
  expect(replicas.last.takeReceived('commands')).toHaveLength(1);
  expect(outcomes).toEqual([]);
});

test('fails only the command that does not fit in a frame', async () => {
  const { outcomes, propose, replicas, turn } = await createConnectedFixture('x');
  takeCommands(replicas.last);
  replicas.last.frameBytesMax = 200;
  propose('y'.repeat(300), 'z');
  await turn();
  expect(outcomes).toEqual([`${'y'.repeat(300)}: RSL_COMMAND_TOO_LARGE`]);
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 0, 3: z']);
});

test('reports an unknown outcome if a resent command does not fit in a frame', async () => {
  const { outcomes, replicas, wait } = await createConnectedFixture('x'.repeat(300));
  takeCommands(replicas.last);
  replicas.last.on.closed(undefined);
  await wait(100);
  replicas.last.frameBytesMax = 200;
  replicas.last.acceptConnection();
  await wait(0);
  expect(outcomes).toEqual([`${'x'.repeat(300)}: RSL_OUTCOME_UNKNOWN`]);
});

test('attaches the connection error as the cause of a timeout', async () => {
  const { dispatcher, propose, replicas, turn, wait } = createFixture();
  await turn();
  const errors: unknown[] = [];
  const response = dispatcher.request({ what: 'status' }, 2_000).catch((e: unknown) => {
    errors.push(e);
  });
  propose('x');
  replicas.last.on.closed(new Error('connection refused'));
  await wait(1_000);
  await response;
  expect(errors).toMatchObject([
    { code: 'RSL_UNREACHABLE', cause: { message: 'connection refused' } },
  ]);
});

test('a new replica confirms the watches only once it has replaced their results', async () => {
  const { confirmedAgesMs, dispatcher, replicas, turn, wait } = await createConnectedFixture();
  const result = { id: 1, isFailure: false, value: { bytes: bytes(''), checksum: 0 } };
  const send = (ageMs: number, changes: (typeof result)[]): void =>
    replicas.last.send({ kind: 'changes', slot: 1, isConfirmed: true, ageMs, changes });
  dispatcher.addWatch(bytes('q'), { onResult() {}, onError() {} });
  await turn();
  send(1, [result]);
  const first = replicas.last;
  first.on.closed(undefined);
  while (replicas.last === first) await wait(100);
  replicas.last.acceptConnection();
  await turn();
  send(2, []);
  send(3, [result]);
  expect(confirmedAgesMs).toEqual([1, 3]);
});

test('marks only the commands that were sent on an earlier connection', async () => {
  const { propose, replicas, turn, wait } = await createConnectedFixtureAt(['a', 'b']);
  const takeMarks = () => replicas.last.takeReceived('commands').map(({ isResent }) => isResent);
  propose('a');
  await turn();
  await openSession(replicas.last, turn);
  expect(takeMarks()).toEqual([undefined]);
  replicas.last.on.closed(undefined);
  await wait(100);
  replicas.last.acceptConnection();
  await turn();
  propose('b');
  await turn();
  expect(takeMarks()).toEqual([true, undefined]);
});

test('resends a query with a mark, however many replicas fall silent', async () => {
  const { dispatcher, outcomes, replicas, turn, wait } = await createConnectedFixtureAt(['a', 'b']);
  dispatcher.addQuery({
    bytes: bytes('x'),
    consistency: 'linearizable',
    deadlineMs: 600_000,
    signal: undefined,
    container: undefined,
    onResult: () => outcomes.push('result'),
    onError: ({ code }) => outcomes.push(code),
  });
  const marks = [];
  for (let i = 0; i < 6; i += 1) {
    await turn();
    const old = replicas.last;
    marks.push(...old.takeReceived('request').map(({ body }) => 'isResent' in body));
    while (replicas.last === old) await wait(100);
    replicas.last.acceptConnection();
  }
  expect(marks).toEqual([false, true, true, true, true, true]);
  expect(outcomes).toEqual([]);
});

test('waits longer for a replica that lets its queries run for longer', async () => {
  const { propose, replicas, turn, wait } = createFixture();
  await turn();
  const replica = replicas.last;
  replica.acceptConnection('', 7, { queryTimeoutMs: 5_000 });
  propose('x');
  let waitedMs = 0;
  for (; !replica.isClosed; waitedMs += 100) await wait(100);
  expect(waitedMs).toBeGreaterThan(5_000);
  expect(waitedMs).toBeLessThan(6_000);
});
