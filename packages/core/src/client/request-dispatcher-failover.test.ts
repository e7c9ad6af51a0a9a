import { expect, test } from 'vitest';
import { defaultClientTimings } from './client-options.ts';
import {
  sendResults,
  createConnectedFixture,
  createConnectedFixtureAt,
  bytes,
  takeCommands,
  openSession,
  createFixture,
} from '../../test/request-dispatcher-fixture.ts';

const { responseTimeoutMsMax, responseTimeoutMsMin } = defaultClientTimings;

test('a replica that owes an answer is left for another, after ever longer waits', async () => {
  const { outcomes, propose, replicas, turn, wait } = createFixture(['a', 'b', 'c'], 60_000);
  await turn();
  replicas.last.acceptConnection();
  propose('x');
  await turn();
  await openSession(replicas.last, turn);
  const waits: number[] = [];
  const given: string[] = [];
  for (let moves = 0; moves < 5; moves += 1) {
    const here = replicas.last;
    given.push(here.address);
    let waited = 0;
    // Whoever only says how it is, or where the leader is not, has not answered.
    for (; !here.isClosed && waited <= 2 * responseTimeoutMsMax; waited += 20) {
      here.send({ kind: 'status', bytes: bytes('well') });
      await wait(20);
    }
    waits.push(waited);
    for (let i = 0; replicas.last === here && i < 100; i += 1) await wait(20);
    replicas.last.acceptConnection();
    await wait(0);
    expect(replicas.last.takeReceived('commands')).toHaveLength(1);
    if (moves === 3) {
      // One answer, and the next replica that is silent is left as soon as the first one was.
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
  expect(given[3]).toBe(given[0]);
  expect(new Set(given.slice(0, 3)).size).toBe(3);
  expect(outcomes.filter((text) => text.startsWith('x'))).toEqual(['x: done']);
});

test('a replica that owes nothing, or answers now and then, is not left', async () => {
  const { propose, replicas, turn, wait } = await createConnectedFixture('x');
  const here = replicas.last;
  sendResults(here, 1, '1');
  for (let i = 0; i < 20; i += 1) {
    here.takeReceived('request').map(({ number }) => {
      here.send({ kind: 'response', number, slot: 0, bytes: new Uint8Array(0) });
    });
    await wait(responseTimeoutMsMin / 2);
  }
  propose('y', 'z', 'a');
  await turn();
  for (const sequence of [2, 3]) {
    await wait(responseTimeoutMsMin - 1);
    sendResults(here, sequence, 'done');
  }
  await wait(responseTimeoutMsMin - 1);
  expect(here.isClosed).toBe(false);
});

test('a question that nobody answers is asked elsewhere', async () => {
  const { courier, replicas, turn, wait } = await createConnectedFixtureAt(['a', 'b']);
  const asked = courier.request({ what: 'status' }, bytes(''), 9_000);
  await turn();
  const silent = replicas.last;
  for (let i = 0; replicas.last === silent && i < 500; i += 1) await wait(20);
  replicas.last.acceptConnection();
  await wait(0);
  const [again] = replicas.last.takeReceived('request');
  replicas.last.send({
    kind: 'response',
    number: again?.number ?? 0,
    slot: 3,
    bytes: bytes('yes'),
  });
  expect(await asked).toMatchObject({ slot: 3 });
});

test('a command that the replica would refuse is refused before it is sent', async () => {
  const { outcomes, propose, replicas, turn } = await createConnectedFixture('x');
  takeCommands(replicas.last);
  expect(() => propose('y'.repeat(1_001))).toThrow(/1001 bytes .* commandBytesMax, 1000/);
  propose('z'.repeat(1_000));
  await turn();
  expect(replicas.last.takeReceived('commands')).toHaveLength(1);
  expect(outcomes).toEqual([]);
});

test('what no frame of the connection can hold ends, and harms nothing else', async () => {
  const { courier, outcomes, propose, replicas, turn, wait } = await createConnectedFixture('x');
  takeCommands(replicas.last);
  replicas.last.frameBytesMax = 200;
  propose('y'.repeat(300));
  await turn();
  propose('z');
  await turn();
  expect(outcomes).toEqual([`${'y'.repeat(300)}: RSL_COMMAND_TOO_LARGE`]);
  expect(takeCommands(replicas.last)).toEqual(['5.2 after 0, 3: z']);
  const asked = courier.request({ what: 'status' }, bytes('?'.repeat(300)), 9_000);
  const refused = expect(asked).rejects.toMatchObject({ code: 'RSL_COMMAND_TOO_LARGE' });
  await wait(0);
  await refused;
});

test('what an earlier connection may have had a frame for is of unknown outcome', async () => {
  const { outcomes, replicas, wait } = await createConnectedFixture('x'.repeat(300));
  takeCommands(replicas.last);
  replicas.last.on.closed(undefined);
  await wait(100);
  replicas.last.frameBytesMax = 200;
  replicas.last.acceptConnection();
  await wait(0);
  expect(outcomes).toEqual([`${'x'.repeat(300)}: RSL_OUTCOME_UNKNOWN`]);
});

test('who hears that nobody answered hears why', async () => {
  const { courier, propose, replicas, turn, wait } = createFixture();
  await turn();
  const errors: unknown[] = [];
  const asked = courier.request({ what: 'status' }, bytes(''), 2_000).catch((e: unknown) => {
    errors.push(e);
  });
  propose('x');
  replicas.last.on.closed(new Error('refused by the machine'));
  await wait(1_000);
  await asked;
  expect(errors).toMatchObject([
    { code: 'RSL_NOT_LEADER', cause: { message: 'a: refused by the machine' } },
  ]);
});
