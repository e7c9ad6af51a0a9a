import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../regressions.test.ts');
