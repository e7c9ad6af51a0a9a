import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../../log-gap.test.ts');
