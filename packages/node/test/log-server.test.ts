/** An archiver gets no slot whose results the group could still outvote. */
import { expect, test, vi } from 'vitest';
import { LogServer } from '../src/administration/log-server.ts';

test('serves a slot only after its barrier and its confirmation', async () => {
  const replica = {
    barrier: async () => 5,
    confirm: vi.fn().mockRejectedValueOnce(new Error('unconfirmed')),
    status: () => ({ members: [], settings: {} }),
    internals: { readLog: vi.fn().mockRejectedValue(new Error('reached the log')) },
  };
  const context = { replica, node: { snapshots: { list: [] } } } as never;
  const server = new LogServer(undefined);
  await expect(server.status(context)).rejects.toThrow('unconfirmed');
  await expect(server.readLog(context, 1, 0)).rejects.toThrow('log.status first');

  expect(await server.status(context)).toMatchObject({ through: 5 });
  await expect(server.readLog(context, 6, 0)).rejects.toThrow('log.status first');
  await expect(server.readLog(context, 1, 0)).rejects.toThrow('reached the log');
  expect(replica.internals.readLog.mock.calls).toMatchObject([[{ from: 1, through: 5 }]]);
});
