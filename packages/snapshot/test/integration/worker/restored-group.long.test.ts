/** Reruns the backup restore tests with each engine on an in-process worker. */
import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../restored-group.test.ts');
