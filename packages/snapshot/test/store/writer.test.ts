/** Tests the memory that the snapshot writer uses. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { FakeFileSystem } from '../fake-file-system.ts';
import { descriptorOf, sampleBytes } from '../sample-content.ts';
import { openStore } from '../store-fixture.ts';

test('a small snapshot needs only small buffers', async () => {
  // Every group of a host may write one at the same time.
  const store = await openStore(new FakeFileSystem(), '/data');
  const allocate = vi.spyOn(Buffer, 'allocUnsafeSlow');
  onTestFinished(() => allocate.mockRestore());
  const writer = await store.create(descriptorOf(7));
  const content = sampleBytes(1_000);
  for (let at = 0; at < content.length; at += 10) await writer.write(content.subarray(at, at + 10));
  const reader = await store.open(await writer.commit());
  expect(await reader.read(0, content.length)).toEqual(content);
  const allocatedBytes = allocate.mock.calls.reduce((sum, [bytes]) => sum + bytes, 0);
  expect(allocatedBytes).toBeLessThan(10 * content.length);
  await store.close();
});
