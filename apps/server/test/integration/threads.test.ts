import { clusterOptions } from '../cluster.ts';

clusterOptions.isolation = 'thread';
await import('../cluster.test.ts');
