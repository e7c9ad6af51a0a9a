/** Tests the rate limit on saves. */
import { MemorySnapshotDisk } from '@rsl/testing';
import { expect, test } from 'vitest';
import { KeyValueMachine } from '../key-value-machine.ts';
import { ServiceFixture } from '../service-fixture.ts';

const MiB = 1024 * 1024;
const startWithLargeState = async (): Promise<ServiceFixture<KeyValueMachine>> => {
  const fixture = new ServiceFixture(new KeyValueMachine());
  await fixture.start(new MemorySnapshotDisk(), { saveBytesPerSecondMax: MiB });
  await fixture.run(4 * 16, (i) => `${i}=${'v'.repeat(MiB / 16)}`);
  return fixture;
};

test('a save does not exceed saveBytesPerSecondMax', async () => {
  const fixture = await startWithLargeState();
  let isSaved = false;
  const saving = fixture.service.saveNow().then(() => (isSaved = true));
  await fixture.until('saved', () => {
    fixture.clock.advance(5);
    return isSaved;
  });
  await saving;
  // 4 MiB at 1 MiB per second, except that the last slice is not delayed and 20 ms are credited.
  expect(fixture.clock.ms).toBeGreaterThan(3_700);
  await fixture.close();
});

test('closing aborts a throttled save within 50 ms', async () => {
  const fixture = await startWithLargeState();
  const saving = fixture.service.saveNow().catch(({ code }: { code: string }) => code);
  await fixture.until('the save is throttled', () => fixture.clock.timerCount > 0);
  let isClosed = false;
  const closing = fixture.close().then(() => (isClosed = true));
  fixture.clock.advance(50);
  await fixture.until('closed', () => isClosed);
  await closing;
  expect(await saving).toBe('RSL_CLOSED');
});
