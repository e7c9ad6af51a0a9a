/** The state machine: a customer holds a seat for a limited time, and then books it. */
import { defineMachine } from '@rsl/node';
import { booking } from './booking.ts';
import { holding } from './holding.ts';
import { state } from './state.ts';

const slices = { holding, booking };
export const theater = defineMachine({ module: import.meta.url, state, slices });
