/** Tests the time limit with the default watchdog, which takes 30 s to end a member. */
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { expect, test } from 'vitest';
import { checkSlowPattern, start } from '../slow-calls.ts';

test.each(['query', 'schema', 'watch'] as const)(
  'a slow pattern in a %s fails alone, and takes down one member, which returns',
  (kind) => checkSlowPattern(kind),
);

test('a burst of endless schemas blocks no member beyond its timeout', async () => {
  const { client, restarts } = await start();
  const burst = Array.from({ length: 500 }, () => client.commands.parse('forever'));
  expect(new Set((await Promise.allSettled(burst)).map(({ status }) => status))).toEqual(
    new Set(['rejected']),
  );
  // The burst would take twelve minutes, which is far more than this call's timeout.
  expect(await client.commands.parse('once', patiently)).toBe('once');
  expect(restarts()).toBe(0);
});

test('a slow query succeeds once `queryTimeoutMs` allows it', async () => {
  const { client } = await start({ queryTimeoutMs: 8_000 });
  expect(await client.queries.work('4000')).toBe('4000');
});

test('a failover fails none of 25,000 watches', async () => {
  const { client, group } = await start();
  const watches = Array.from({ length: 25_000 }, (_, i) => client.watch.prefixed(`${i} `));
  await Promise.all(watches.map((watch) => watch.next()));
  for (const id of group.ids) {
    await group.stop(id);
    await client.commands.set(`without ${id}`, patiently);
    const results = await Promise.all(watches.map((watch) => watch.next()));
    expect(results.map(({ value }) => value)).toEqual(watches.map((_, i) => `${i} without ${id}`));
    await group.deploy([id]);
  }
});
