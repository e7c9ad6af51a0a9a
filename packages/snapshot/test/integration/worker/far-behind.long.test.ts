/** Reruns the state transfer tests with each engine on an in-process worker. */
import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../far-behind.test.ts');
