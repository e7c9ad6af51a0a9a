/** Reruns the tests of stored states with each engine on an in-process worker. */
import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../stored-state.test.ts');
