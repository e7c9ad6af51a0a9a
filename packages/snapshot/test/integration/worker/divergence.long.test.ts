/** Reruns the divergence tests with each engine on an in-process worker. */
import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../divergence.test.ts');
