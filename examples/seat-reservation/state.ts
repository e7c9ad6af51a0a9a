/** The state that the slices of the machine share. */
import type { TimerId } from '@rsl/node';
import { z } from 'zod';

export const state = () => ({
  holds: new Map<number, { token: string; expiry: TimerId }>(),
  bookings: new Map<number, { token: string; email: string }>(),
});

// The customer makes up the token and repeats it in a retry, so both commands are safe to repeat.
export const claim = z.object({ seat: z.int().min(1).max(120), token: z.uuid() });
