/** The timers and side effects of the simulator's default state machine. */
import { test } from 'vitest';
import { simulateUntil } from './simulate-until.ts';

// Without watches, the machine keeps its pending work on disk.
test('pending work survives crashes, and an effect that kills leaders is set aside', async () => {
  await simulateUntil(
    { crash: 2, killerEffect: 1 },
    [({ effects, effectsSetAside }) => effects >= 10 && effectsSetAside > 0],
    { clients: 4, watches: false },
  );
});
