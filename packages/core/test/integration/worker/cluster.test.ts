import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../cluster.test.ts');
