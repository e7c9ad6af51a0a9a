import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../metrics.test.ts');
