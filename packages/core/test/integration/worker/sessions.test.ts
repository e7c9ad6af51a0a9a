import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../sessions.test.ts');
