import { expect, test } from 'vitest';
import { defineMachine } from '@rsl/machine';
import { lanes } from '../lanes/lanes.ts';
import { factoryFromSpec } from '../system/factory-spec.ts';
import type { OpenContext } from '../ports/factory.ts';
import { openSharedTransport } from '../assembly/shared-transport.ts';
import { startReplica } from '../assembly/start-replica.ts';
import { checkNoDuplicateCore, coreModuleUrl } from './duplicate-core.ts';
import { ApplicationError, isRslError, OverloadedError, RetiredError, RslError } from './errors.ts';
import type * as detection from './duplicate-core.ts';
import type * as errors from './errors.ts';

/** The query makes this a separate instance of the module. */
const reload = <T>(path: string): Promise<T> =>
  import(`${new URL(path, import.meta.url).href}?copy=2.ts`);

const own = { open: () => Promise.reject(new Error('opened')) };
const foreign = { ...own, coreModuleUrl: 'file:///other/core.js' };
const machine = defineMachine({ state: () => ({}), commands: { noop() {} } });
// In a test of a build, `defineMachine` uses the built copy of core, and this file the sources.
const stateMachine = Object.assign(machine.create(), { coreModuleUrl });
const options = { group: 'g', self: 1, stateMachine, log: own, transport: own };
const snapshots = { wrapper: foreign, openService: own.open, findSnapshotSlot: own.open };
const module = `data:text/javascript,export const make = () => (${JSON.stringify(foreign)})`;

test.each(
  Object.entries<() => Promise<unknown>>({
    'a log': () => startReplica({ ...options, log: foreign }),
    'a transport': () => startReplica({ ...options, transport: foreign, isolation: 'thread' }),
    snapshots: () => startReplica({ ...options, snapshots }),
    'a lane': async () => lanes({ votes: own, bulk: foreign }),
    'a shared transport': () => openSharedTransport({ transport: foreign }),
    'a factory recreated for a worker': () =>
      factoryFromSpec({ module, name: 'make', options: {} }).open({} as OpenContext),
  }),
)('refuses %s from another copy of core before opening anything', async (_, start) => {
  await expect(start()).rejects.toMatchObject({
    code: 'RSL_DUPLICATE_CORE',
    message: expect.stringMatching(/other\/core\.js.* version \d\S+ in .*core.*npm dedupe/),
  });
});

test('accepts an object that was made after a test runner reloaded the modules', async () => {
  const reloaded = await reload<typeof detection>('./duplicate-core.ts');
  expect(reloaded.checkNoDuplicateCore).not.toBe(checkNoDuplicateCore);
  expect(() =>
    checkNoDuplicateCore({ log: { coreModuleUrl: reloaded.coreModuleUrl } }),
  ).not.toThrow();
});

test('instanceof recognizes the errors of another copy', async () => {
  const other = await reload<typeof errors>('./errors.ts');
  expect(other.OverloadedError).not.toBe(OverloadedError);
  class SoldOutError extends ApplicationError {}
  const classes = [RslError, OverloadedError, RetiredError, ApplicationError, SoldOutError];
  const classesOf = (error: unknown) => classes.filter((type) => error instanceof type);
  expect(classesOf(new other.OverloadedError('a', 'b'))).toEqual([RslError, OverloadedError]);
  expect(isRslError(other.frameError('bad'), 'RSL_FRAME_INVALID')).toBe(true);
  expect(isRslError(other.frameError('bad'), 'RSL_CLOSED')).toBe(false);
  expect(classesOf(new other.ApplicationError('a', 'b'))).toEqual([ApplicationError]);
  expect(classesOf({ code: 'RSL_FRAME_INVALID' })).toEqual([]);
  expect(classesOf(undefined)).toEqual([]);
});
