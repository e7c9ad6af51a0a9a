import { mode } from '../../group.ts';

mode.useWorker = true;
await import('../../all-snapshots-corrupt.test.ts');
