/** Tests the copies that commit 0fd7b2993 has stored, and those from before it. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { silentLogger } from '@rsl/core';
import { encodeCheckedJson } from '@rsl/core/protocol';
import { defineMachine } from '@rsl/machine';
import { machineOf, workOf } from '@rsl/machine/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CopyFiles } from './copy-files.ts';
import type { Copy } from './copy.ts';
import { loadCopy } from './load-copy.ts';

const id = '0123456789abcdef';
const pack = (text: string) => deflateRawSync(text).toString('base64');
const code = `require("@rsl/machine").defineMachine({
  module: __rslModuleMeta.url,
  state: () => ({ count: 0 }),
  commands: {
    spin(state, turns) { for (let i = 0; i < turns; i += 1) __rslStep(1e8); state.count += 1; },
    recurse(state) { const f = () => f() + 1; state.count += f(); },
    read: (state, key) => state[__rslRead(state, key)],
  },
});`;
const map = JSON.stringify({ version: 3, sources: [], names: [], mappings: '' });
const early = { format: 1, id, index: 0, requests: {}, code: pack(code), map: pack(map) };
const older = { format: 1, code, index: 0, map };

function directoryWith(files: Record<string, string>) {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'rsl-early-'));
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }));
  fs.mkdirSync(join(dataDir, 'releases'));
  for (const [name, text] of Object.entries(files))
    fs.writeFileSync(join(dataDir, 'releases', `${name}.json`), text);
  return dataDir;
}

function startEarly() {
  const copy = new CopyFiles(directoryWith({ [id]: encodeCheckedJson(early) })).read(id) as Copy;
  const imports = new Map([['@rsl/machine', () => ({ defineMachine })]]);
  const release = loadCopy(copy, { file: '/app/machine.js', imports, matchesSources: false });
  const later = { ...release, isEarly: false };
  const load = (wanted: string) => (wanted === id ? release : later);
  const copies = { own: id, ids: [id, 'later'], load, async store() {} };
  const instance = machineOf(release.definition, copies).create();
  let slot = 0;
  const settings = { version: 1, memoryBytesMax: 2 ** 30, live: false, requestSnapshot() {} };
  const contextAt = (timeMs: number) => ({ ...settings, slot: ++slot, timeMs });
  instance.releases.switchTo(id, contextAt(0));
  const call = (name: string, args: unknown, timeMs = 0) => {
    const bytes = instance.codec.encodeCommand({ name, args });
    const positions = {
      count: 1,
      start: () => 0,
      end: () => bytes.length,
      session: () => undefined,
    };
    const batch = { ...contextAt(timeMs), ...positions, bytes };
    let failure: unknown;
    const push = (_: unknown, error?: Error) => (failure = error?.cause ?? error);
    instance.execute(batch, { isWanted: () => true, recordError() {}, push });
    instance.endSlot?.(batch);
    return failure;
  };
  const skip = (name: string, args: unknown) =>
    instance.slotSkipped?.([], contextAt(0), [instance.codec.encodeCommand({ name, args })]);
  const upgrade = () => instance.releases.switchTo('later', contextAt(0));
  return { call, instance, skip, upgrade };
}

test('an early copy is listed and kept, and its file does not change', () => {
  const text = encodeCheckedJson(early);
  const dataDir = directoryWith({ [id]: text });
  const files = new CopyFiles(dataDir);
  expect([...files.list(silentLogger).keys()]).toEqual([id]);
  files.save(files.read(id) as Copy);
  expect(fs.readFileSync(join(dataDir, 'releases', `${id}.json`), 'utf8')).toBe(text);
});

test('an early release fails a call that runs out of steps, and then its repetitions', () => {
  const { call, instance } = startEarly();
  expect(call('spin', 11)).toMatchObject({ mistake: 'steps' });
  expect(call('spin', 10)).toBeUndefined();
  expect(call('spin', 11, 2_000)).toMatchObject({ mistake: 'blocked' });
  expect(call('spin', 11, 62_000)).toMatchObject({ mistake: 'steps' });
  expect(instance.state).toEqual({ count: 1 });
});

test('an early release checks keys, and fails only the call that fills the stack', () => {
  const { call, upgrade } = startEarly();
  expect(call('read', 'constructor')).toMatchObject({ mistake: 'key' });
  expect(call('recurse', 0)).toBeInstanceOf(RangeError);
  upgrade();
  expect(() => call('recurse', 0)).toThrow('reached a limit of this process');
});

test('a handler of an early release has one block, which outlasts the upgrade of RSL', () => {
  const { call, instance, skip, upgrade } = startEarly();
  const blocks = () => workOf(instance).blocklist.blocks;
  call('spin', 11);
  skip('read', 'a');
  skip('read', 'b');
  expect(blocks().map(({ kind }) => kind)).toEqual(['call-overrun', 'call']);
  upgrade();
  expect(blocks()).toMatchObject([{ kind: 'call', name: 'read', digests: { length: 2 } }]);
  upgrade();
  expect(blocks()).toEqual([]);
});

test.each([
  ['with', encodeCheckedJson(older)],
  ['without', JSON.stringify(older)],
])('an older copy %s a checksum is refused by name, unless it is left over', (_, text) => {
  const logger = { ...silentLogger, warn: vi.fn() };
  const name = 'f'.repeat(16);
  expect(() => new CopyFiles(directoryWith({ [name]: text })).list(logger)).toThrow(
    expect.objectContaining({
      code: 'RSL_INCOMPATIBLE',
      message: expect.stringMatching(/f{16}\.json has a format from before commit 0fd7b2993/),
    }),
  );
  const both = directoryWith({ [name]: text, [id]: encodeCheckedJson(early) });
  expect([...new CopyFiles(both).list(logger).keys()]).toEqual([id]);
  expect(logger.warn).not.toHaveBeenCalled();
});
