import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../store-rollback.test.ts');
