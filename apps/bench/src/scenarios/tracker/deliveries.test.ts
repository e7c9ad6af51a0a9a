/** Tests how the tracker benchmark matches the results of boards with moves. */
import { expect, test } from 'vitest';
import { Deliveries } from './deliveries.ts';

test('a result delivers the moves up to its newest card, and only to its own board', () => {
  const deliveries = new Deliveries();
  for (const viewer of [0, 1]) deliveries.addBoard(1, viewer);
  deliveries.addBoard(2, 2);
  for (const updatedAt of [1, 2, 3]) deliveries.onMove(1, { updatedAt, dueMs: 10 * updatedAt });
  deliveries.onResult(1, 0, 2, 21);
  expect(deliveries.latencies).toMatchObject({ count: 2, maxUs: expect.closeTo(11_000, -2) });
  expect(deliveries.undeliveredCount).toBe(4);
  deliveries.removeBoard(1, 1);
  expect(deliveries.undeliveredCount).toBe(1);
});
