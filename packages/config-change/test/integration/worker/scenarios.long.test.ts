/** Reruns the membership change scenarios with each engine on an in-process worker. */
import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../scenarios.test.ts');
