/** Tests the warning about a replica that cannot vote. */
import { type Replica, silentLogger } from '@rsl/core';
import { expect, test, vi } from 'vitest';
import { logReplicaEvents } from './event-logging.ts';

test.each([
  ['an observer', [{ id: 1, role: 'observer', store: 'own' }], 0],
  ['a replica that is joining', [], 0],
  ['a voter that has lost its data', [{ id: 1, role: 'voter', store: 'lost' }], 1],
])('%s with the members %j causes %i warnings', (_, members, warnings) => {
  const status = { state: 'non-voter', self: 1, store: 'own', members, log: {} };
  const replica = { status: () => status, on: () => {} } as unknown as Replica;
  const warn = vi.fn();
  logReplicaEvents(replica, { ...silentLogger, warn });
  expect(warn).toHaveBeenCalledTimes(warnings);
});
