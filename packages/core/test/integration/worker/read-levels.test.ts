import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../read-levels.test.ts');
