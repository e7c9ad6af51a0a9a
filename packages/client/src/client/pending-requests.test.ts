/** Tests PendingRequests without a connection. */
import { expect, test } from 'vitest';
import { PendingRequests } from './pending-requests.ts';

test("fails a request that exceeds the replica's frame limit, instead of throwing", async () => {
  const requests = new PendingRequests(1);
  const response = requests.add({ what: 'status' }, 100);
  requests.sendQueued(0, () => {
    throw new RangeError('30 bytes');
  });
  await expect(response).rejects.toMatchObject({ code: 'RSL_COMMAND_TOO_LARGE' });
  expect(requests.count).toBe(0);
});
