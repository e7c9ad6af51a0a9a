import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../skipped-slot.test.ts');
