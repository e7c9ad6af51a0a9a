import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../restored-group.test.ts');
