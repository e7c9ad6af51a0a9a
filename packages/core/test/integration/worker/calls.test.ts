import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../calls.test.ts');
