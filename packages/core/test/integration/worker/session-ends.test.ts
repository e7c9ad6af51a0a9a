import { clusterMode } from '../../cluster.ts';

clusterMode.useWorker = true;
await import('../../session-expiry.test.ts');
