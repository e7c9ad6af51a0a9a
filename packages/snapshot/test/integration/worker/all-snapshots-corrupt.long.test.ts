/** Reruns the corrupt snapshot tests with each engine on an in-process worker. */
import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../all-snapshots-corrupt.test.ts');
