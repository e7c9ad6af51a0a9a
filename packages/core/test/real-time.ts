/** Waits in real time, for the few tests that need real threads or the system clock. */
import { assert, vi } from 'vitest';

/** Polls until `condition` is true. The timeout is only there to detect a hang. */
export const until = (description: string, condition: () => boolean): Promise<void> =>
  vi.waitFor(() => assert(condition(), description), { interval: 1, timeout: 20_000 });
