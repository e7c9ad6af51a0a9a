/** Reruns ../members/agreement.test.ts with each engine in an in-process worker. */
import { clusterMode } from '@rsl/fixtures/core/cluster.ts';

clusterMode.useWorker = true;
await import('../members/agreement.test.ts');
