/** Tests a client's watches against fake replicas that crash, hang or have low frame limits. */
import { checkSubBatch, iterateCommands } from '@rsl/core/src/codec/sub-batch.ts';
import { bytes, createConnectedFixtureAt, text } from '@rsl/fixtures/client/request-dispatcher.ts';
import { expect, test } from 'vitest';
import { closingCondition } from '../../protocol/client-messages.ts';

const value = { bytes: bytes('x') };

async function createFixture(queries: readonly string[], frameBytesMax = Infinity) {
  const fixture = await createConnectedFixtureAt(['a', 'b', 'c']);
  const { dispatcher, outcomes, replicas, turn, wait } = fixture;
  replicas.last.frameBytesMax = frameBytesMax;
  for (const query of queries) {
    dispatcher.addWatch(bytes(query), {
      onResult: () => outcomes.push(`${query[0]}: ok`),
      onError: (error) => outcomes.push(`${query[0]}: ${(error as { code: string }).code}`),
    });
  }
  await turn();
  /** Waits until the client leaves its replica, and accepts its next connection. */
  async function lose(fault: string): Promise<void> {
    const old = replicas.last;
    if (fault === 'close') old.send({ kind: 'leader', address: '', condition: closingCondition });
    if (fault !== 'hang') old.on.closed(undefined);
    while (replicas.last === old) await wait(100);
    replicas.last.acceptConnection('', 7 + replicas.all.length);
    await turn();
  }
  /** Sends a result for each new watch, until a request has the query `bad`. */
  async function answer(): Promise<void> {
    for (const { added: ids, bytes: batch } of replicas.last.takeReceived('watch')) {
      if (ids.length === 0) continue;
      if ([...iterateCommands(batch, checkSubBatch(batch))].map(text).includes('bad')) break;
      const changes = ids.map((id) => ({ id, isFailure: false, value }));
      replicas.last.send({ kind: 'changes', slot: 1, isConfirmed: true, ageMs: 0, changes });
    }
    await turn();
  }
  return { ...fixture, answer, lose };
}

test.each(['crash', 'hang'])('a watch that makes two replicas %s fails', async (fault) => {
  const { lose, outcomes, replicas } = await createFixture(['bad']);
  await lose(fault);
  expect(outcomes).toEqual([]);
  await lose(fault);
  expect(outcomes).toEqual(['b: RSL_QUERY_ABANDONED']);
  expect(replicas.last.takeReceived('watch')).toEqual([]);
});

test('a watch survives any number of crashes if it gets a result in between', async () => {
  const { answer, lose, outcomes } = await createFixture(['x']);
  for (let i = 0; i < 5; i += 1) {
    await lose('crash');
    await answer();
  }
  expect(outcomes).toEqual(new Array(5).fill('x: ok'));
});

test('a watch that crashes two replicas does not take the other watches with it', async () => {
  const { answer, lose, outcomes } = await createFixture(['x', 'bad', 'y']);
  for (let crashes = 0; crashes < 2; crashes += 1) {
    await lose('crash');
    await answer();
  }
  await answer();
  expect(outcomes).toEqual(['x: ok', 'b: RSL_QUERY_ABANDONED', 'x: ok', 'y: ok']);
});

test('a running watch survives two crashes in quick succession', async () => {
  const { answer, lose, outcomes } = await createFixture(['x']);
  await answer();
  await lose('crash');
  await lose('crash');
  await answer();
  expect(outcomes).toEqual(['x: ok', 'x: ok']);
});

test('announced closes fail no watch', async () => {
  const { answer, lose, outcomes } = await createFixture(['x']);
  for (let i = 0; i < 5; i += 1) await lose('close');
  await answer();
  expect(outcomes).toEqual(['x: ok']);
});

test('splits new watches to fit the frame limit, and fails only one that cannot fit', async () => {
  const queries = ['a'.repeat(300), 'b'.repeat(300), 'c'.repeat(900), 'd'.repeat(300)];
  const { answer, outcomes } = await createFixture(queries, 500);
  await answer();
  expect(outcomes).toEqual(['c: RSL_COMMAND_TOO_LARGE', 'a: ok', 'b: ok', 'd: ok']);
});

test('a failure that is not an error is malformed', async () => {
  const { outcomes, replicas } = await createFixture(['x']);
  const changes = [{ id: 1, isFailure: true, value }];
  expect(() =>
    replicas.last.send({ kind: 'changes', slot: 1, isConfirmed: true, ageMs: 0, changes }),
  ).toThrow(expect.objectContaining({ code: 'RSL_FRAME_INVALID' }));
  expect(outcomes).toEqual([]);
});
