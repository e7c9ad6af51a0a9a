/** Holds the codes in rsl-server's snapshots that the fixtures' few commands do not all produce. */
import { parseEventFlags } from '@rsl/server/src/state/pubsub/event-flags.ts';
import * as pubsub from '@rsl/server/src/state/pubsub/pubsub-state.ts';
import { topicKinds } from '@rsl/server/src/state/pubsub/subscription-counts.ts';
import * as scripts from '@rsl/server/src/state/scripts/script-state.ts';
import * as waiters from '@rsl/server/src/state/waiter-registry.ts';
import { RemovedKeys } from '@rsl/server/src/state/watch/removed-keys.ts';
import { expect, test } from 'vitest';

test('the kinds of records and topics keep their codes', () => {
  expect(pubsub.recordKinds).toEqual({ eventFlags: 14, registration: 15 });
  expect(scripts.recordKinds).toEqual({ meter: 16, script: 17, hasEvicted: 18, compiled: 19 });
  expect(waiters.recordKinds).toEqual({
    registration: 30,
    waiter: 31,
    readyKey: 32,
    postponedKey: 33,
    debt: 34,
  });
  expect(topicKinds).toEqual({ channel: 'c', pattern: 'p', shard: 's' });
});

test('each letter of notify-keyspace-events keeps its bit', () => {
  const letters = 'g$lshzxetdnKEm'.split('');
  expect(letters.map(parseEventFlags)).toEqual(letters.map((_, bit) => 2 ** bit));
});

// With another hash, WATCH would miss the removals in an earlier RSL version's snapshot.
test('removed keys keep their hashes', () => {
  const removed = new RemovedKeys();
  removed.add('key', /* version */ 7);
  removed.add('a'.repeat(600) + 'b'.repeat(600), /* version */ 8);
  expect(removed.save()).toEqual([0, 0, 2, 1_746_258_028, 7, 862_644_165, 8]);
});
