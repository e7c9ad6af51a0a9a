import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../../divergence.test.ts');
