/** Tests a client's watches against fake replicas that crash, hang or have low frame limits. */
import { bytes, createConnectedFixtureAt } from '@rsl/fixtures/client/request-dispatcher.ts';
import { expect, test } from 'vitest';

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
    if (fault !== 'hang') old.on.closed(undefined);
    while (replicas.last === old) await wait(100);
    replicas.last.acceptConnection('', 7 + replicas.all.length);
    await turn();
  }
  /** Sends a result for each new watch. */
  async function answer(): Promise<void> {
    for (const { added: ids } of replicas.last.takeReceived('watch')) {
      if (ids.length === 0) continue;
      const changes = ids.map((id) => ({ id, isFailure: false, value }));
      replicas.last.send({ kind: 'changes', slot: 1, isConfirmed: true, ageMs: 0, changes });
    }
    await turn();
  }
  return { ...fixture, answer, lose };
}

test('acknowledges results, but not a mere confirmation', async () => {
  const { answer, replicas, turn } = await createFixture(['a']);
  await answer();
  expect(replicas.last.takeReceived('watch')).toHaveLength(1);
  replicas.last.send({ kind: 'changes', slot: 1, isConfirmed: true, ageMs: 0, changes: [] });
  await turn();
  expect(replicas.last.takeReceived('watch')).toEqual([]);
});

test.each(['crash', 'hang'])('a watch is resent with a mark after each %s', async (fault) => {
  const { answer, lose, outcomes, replicas } = await createFixture(['x']);
  expect(replicas.last.takeReceived('watch').map(({ isResent }) => isResent)).toEqual([undefined]);
  for (let i = 0; i < 5; i += 1) {
    await lose(fault);
    expect(replicas.last.takeReceived('watch')).toMatchObject([{ added: [1], isResent: true }]);
  }
  await lose(fault);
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
