/** Tests when a slot has a marker, and what the next start concludes from it. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@rsl/core';
import { patiently } from '@rsl/fixtures/node/test-group.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readMarker } from './slot-marker.ts';
import { NodeWatchdog } from './slot-watchdog.ts';

function createDataDir() {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'rsl-watchdog-'));
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }));
  const open = (): NodeWatchdog => new NodeWatchdog({ dataDir }, silentLogger);
  function start(): NodeWatchdog {
    const watchdog = open();
    watchdog.start();
    onTestFinished(() => watchdog.close());
    return watchdog;
  }
  function failIn(slot: number, isReplay = false): void {
    const watchdog = start();
    watchdog.beginSlot(slot, isReplay, /* isTimed */ true);
    watchdog.onHandler('pack', /* isTimed */ true);
    watchdog.failSlot();
  }
  const pollMarker = () => expect.poll(() => readMarker(dataDir), { timeout: patiently.timeoutMs });
  return { dataDir, failIn, open, pollMarker, start };
}

// Skipping a wrong slot would lose its commands.
test.each([
  ['1234 1234 1 live\n["a",""]\n', 1234],
  ['1234 1634 1 live\n["a",""]\n', undefined],
  ['1234 1234 1\n["a",""]\n', undefined],
  ['1234 1234 1 live\n["a', undefined],
  ['', undefined],
])('names a slot only if the marker is intact: %j', (text, slot) => {
  const { dataDir, open } = createDataDir();
  fs.writeFileSync(join(dataDir, 'executing-slot'), text);
  expect(open().unfinished?.slot).toBe(slot);
});

test('the marker names the running handler, and is gone when the slot has ended', async () => {
  const { dataDir, pollMarker, start } = createDataDir();
  const watchdog = start();
  watchdog.beginSlot(7, /* isReplay */ false, /* isTimed */ true);
  for (const handler of ['pack', 'ship']) {
    watchdog.onHandler(handler, /* isTimed */ true);
    await pollMarker().toMatchObject({ slot: 7, handler, attempts: 1 });
  }
  watchdog.endSlot();
  expect(fs.readdirSync(dataDir)).toEqual([]);
});

test('no marker outlasts a slot that ends while the marker is being written', async () => {
  const { dataDir, pollMarker, start } = createDataDir();
  const watchdog = start();
  watchdog.beginSlot(1, /* isReplay */ false, /* isTimed */ true);
  await pollMarker().toBeDefined(); // The watchdog's thread has started.
  watchdog.endSlot();
  for (let slot = 2; slot < 12; slot += 1) {
    watchdog.beginSlot(slot, /* isReplay */ false, /* isTimed */ true);
    while (fs.readdirSync(dataDir).length === 0);
    watchdog.endSlot();
    expect(fs.readdirSync(dataDir)).toEqual([]);
  }
});

test.each(['this', 'an earlier'])(
  'removes the marker of %s process durably, although no descriptor is left',
  async (writer) => {
    const { dataDir, failIn, pollMarker, start } = createDataDir();
    if (writer === 'an earlier') failIn(7);
    const watchdog = start();
    watchdog.beginSlot(7, /* isReplay */ false, /* isTimed */ true);
    await pollMarker().toBeDefined();
    const sync = vi.spyOn(fs, 'fsyncSync');
    const open = vi.spyOn(fs, 'openSync').mockImplementation(() => {
      throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
    });
    watchdog.endSlot();
    open.mockRestore();
    expect(fs.readdirSync(dataDir)).toEqual([]);
    expect(sync.mock.calls.map(([fd]) => fs.fstatSync(fd).ino)).toEqual([fs.statSync(dataDir).ino]);
  },
);

test('starts before its directory exists, as when the log is elsewhere', () => {
  const dataDir = join(createDataDir().dataDir, 'new', 'data');
  const watchdog = new NodeWatchdog({ dataDir }, silentLogger);
  watchdog.start();
  watchdog.close();
  expect(fs.readdirSync(dataDir)).toEqual([]);
});

test('a member waits after two failed attempts, and a restart makes one more', () => {
  const { failIn, open, start } = createDataDir();
  failIn(7);
  expect(open().unfinished).toMatchObject({ slot: 7, handler: 'pack', isStuck: false });
  failIn(7);
  // A start that fails before it has locked the log changes nothing.
  expect([open(), start()].map(({ unfinished }) => unfinished?.isStuck)).toEqual([true, true]);
  expect(open().unfinished?.isStuck).toBe(false);
  failIn(7);
  expect(open().unfinished?.isStuck).toBe(true);
});

test('an attempt that the replica abandons does not count', () => {
  const { failIn, open, start } = createDataDir();
  failIn(7);
  const watchdog = start();
  watchdog.beginSlot(7, /* isReplay */ true, /* isTimed */ true);
  watchdog.abandonSlot();
  expect(open().unfinished).toMatchObject({ slot: 7, isStuck: false });
});

test.each([
  [6, 7],
  [7, undefined],
  [8, undefined],
])('after a failure in slot 7, the end of slot %i leaves the marker of %s', (slot, marked) => {
  const { failIn, open, start } = createDataDir();
  failIn(7);
  const watchdog = start();
  watchdog.beginSlot(slot, /* isReplay */ true, /* isTimed */ true);
  watchdog.endSlot();
  expect(open().unfinished?.slot).toBe(marked);
});

test.each([false, true])('later attempts keep whether the first was a replay: %s', (isReplay) => {
  const { failIn, open } = createDataDir();
  failIn(7, isReplay);
  failIn(6);
  failIn(7, !isReplay);
  expect(open().unfinished).toMatchObject({ slot: 7, isReplay });
});

test('a start fails if another process has finished the slot since the marker was read', () => {
  const { failIn, open, start } = createDataDir();
  failIn(7);
  const [late, other] = [open(), start()];
  other.beginSlot(7, /* isReplay */ true, /* isTimed */ true);
  other.endSlot();
  expect(() => late.start()).toThrow('another process has used');
});
