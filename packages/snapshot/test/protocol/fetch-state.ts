/** Shows a test the state of the private fetcher of a `SnapshotProtocol`. */
import { vi } from 'vitest';
import { SnapshotFetcher } from '../../src/protocol/snapshot-fetcher.ts';
import type { SnapshotProtocol } from '../../src/protocol/snapshot-protocol.ts';

const fetchers = new WeakMap<SnapshotProtocol, SnapshotFetcher>();

export function fetchStateOf(wrapper: SnapshotProtocol): SnapshotFetcher['state'] | undefined {
  if (!fetchers.has(wrapper)) {
    const spy = vi.spyOn(SnapshotFetcher.prototype, 'isInstalling', 'get');
    Reflect.get(wrapper, 'view'); // Asks the fetcher, which the spy records.
    fetchers.set(wrapper, spy.mock.contexts[0] as SnapshotFetcher);
    spy.mockRestore();
  }
  return fetchers.get(wrapper)?.state;
}
