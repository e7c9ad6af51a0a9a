import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../../far-behind.test.ts');
