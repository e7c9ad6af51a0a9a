import { MemorySnapshotDisk } from '@rsl/core/testing';
import { expect, test } from 'vitest';
import { KeyValueMachine } from '../key-value-machine.ts';
import { ServiceFixture } from '../service-fixture.ts';

const MiB = 1024 * 1024;
const large = async (): Promise<ServiceFixture<KeyValueMachine>> => {
  const stage = new ServiceFixture(new KeyValueMachine());
  await stage.start(new MemorySnapshotDisk(), { saveBytesPerSecondMax: MiB });
  await stage.run(4 * 16, (i) => `${i}=${'v'.repeat(MiB / 16)}`);
  return stage;
};

test('a save goes no faster than it may', async () => {
  const stage = await large();
  let isSaved = false;
  const saving = stage.service.saveNow().then(() => (isSaved = true));
  await stage.until('saved', () => {
    stage.clock.advance(5);
    return isSaved;
  });
  await saving;
  // All but what came last is waited for, and 20 ms are given to whoever was late.
  expect(stage.clock.ms).toBeGreaterThan(3_700);
  await stage.close();
});

test('a save that waits for its pace is given up within a moment', async () => {
  const stage = await large();
  const saving = stage.service.saveNow().catch(({ code }: { code: string }) => code);
  await stage.until('it waits', () => stage.clock.timerCount > 0);
  let isClosed = false;
  const closing = stage.close().then(() => (isClosed = true));
  stage.clock.advance(50);
  await stage.until('closed', () => isClosed);
  await closing;
  expect(await saving).toBe('RSL_CLOSED');
});
