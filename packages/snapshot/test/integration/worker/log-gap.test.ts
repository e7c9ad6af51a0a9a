/** Reruns the log gap tests with each engine on an in-process worker. */
import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../log-gap.test.ts');
