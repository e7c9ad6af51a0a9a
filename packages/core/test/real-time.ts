/** Waiting, for the few tests that need real threads or the system clock. */
import { assert, vi } from 'vitest';

/** The deadline only detects a hang. */
export const until = (what: string, holds: () => boolean): Promise<void> =>
  vi.waitFor(() => assert(holds(), what), { interval: 1, timeout: 20_000 });
