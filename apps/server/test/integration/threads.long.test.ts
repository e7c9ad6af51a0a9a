/** Runs the cluster tests with each engine on a worker thread. */
import { clusterOptions } from '../cluster.ts';

clusterOptions.isolation = 'thread';
await import('./cluster.test.ts');
