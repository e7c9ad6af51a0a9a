import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../state-machines.test.ts');
