import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../layers.test.ts');
