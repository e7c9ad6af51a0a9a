import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../../scenarios.test.ts');
