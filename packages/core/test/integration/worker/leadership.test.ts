import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../leadership.test.ts');
