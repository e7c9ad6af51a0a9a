import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../typed.test.ts');
