/** Tests locking and crash recovery with real child processes. */
import { type ChildProcess, fork } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { fileLog } from '../../src/index.ts';
import {
  append,
  createContext,
  openAndRecover,
  openFileLog,
  range,
  recoverRecords,
  formatRecord,
  formatRecords,
  smallOptions,
  createTempDirectory,
  vote,
} from '../fixture.ts';

const children: ChildProcess[] = [];

afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
});

interface Child {
  readonly child: ChildProcess;
  readonly messages: string[];
  /** Resolves with the first past or future message that matches. */
  waitForMessage(matches: (line: string) => boolean): Promise<string>;
  waitForExit(): Promise<number | null>;
}

function startChild(mode: string, directory: string): Child {
  const file = new URL('../child.ts', import.meta.url);
  const child = fork(file, [mode, directory], { execArgv: process.execArgv, stdio: 'inherit' });
  children.push(child);
  const messages: string[] = [];
  const waiters: { matches: (line: string) => boolean; resolve: (line: string) => void }[] = [];
  child.on('message', (line: string) => {
    messages.push(line);
    for (const { matches, resolve } of waiters) if (matches(line)) resolve(line);
  });
  const exit = new Promise<number | null>((resolve) => child.once('exit', resolve));
  return {
    child,
    messages,
    waitForMessage: (matches) =>
      new Promise((resolve) => {
        const earlier = messages.find(matches);
        if (earlier !== undefined) resolve(earlier);
        else waiters.push({ matches, resolve });
      }),
    waitForExit: () => exit,
  };
}

const equals = (expected: string) => (line: string) => line === expected;
const anyMessage = () => true;

describe('the directory lock (S7)', () => {
  test('excludes a second process until the first is killed', async () => {
    const directory = createTempDirectory();
    const first = startChild('idle', directory);
    await first.waitForMessage(equals('open'));
    first.child.kill('SIGSTOP');
    expect(await startChild('idle', directory).waitForMessage(anyMessage)).toBe(
      'RSL_STORAGE_LOCKED',
    );
    await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });

    first.child.kill('SIGKILL');
    await first.waitForExit();
    const { log } = await openAndRecover(directory);
    await log.close();
  });

  test("names the holder's PID in the error, unless the holder is unresponsive", async () => {
    const directory = createTempDirectory();
    const first = startChild('block', directory);
    await first.waitForMessage(equals('open'));
    await expect(openFileLog(directory)).rejects.toThrow(/is used by another process/);
    const other = createTempDirectory();
    const { log } = await openAndRecover(other);
    await expect(openFileLog(other)).rejects.toThrow(`is used by process ${process.pid}`);
    await log.close();
  });

  test('is granted to exactly one of many contenders after a crash', async () => {
    const directory = createTempDirectory();
    const first = startChild('block', directory);
    await first.waitForMessage(equals('open'));
    first.child.kill('SIGKILL');
    await first.waitForExit();
    for (let round = 0; round < 10; round++) {
      const results = await Promise.allSettled(range(1, 12).map(() => openFileLog(directory)));
      const logs = results.flatMap((r) => (r.status === 'fulfilled' ? [r.value] : []));
      expect(logs).toHaveLength(1);
      for (const result of results) {
        if (result.status === 'rejected') {
          expect(result.reason).toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
        }
      }
      await logs[0]?.close();
    }
    const contenders = range(1, 4).map(() => startChild('block', directory));
    const outcomes = await Promise.all(
      contenders.map((contender) => contender.waitForMessage(anyMessage)),
    );
    expect(outcomes.sort()).toEqual([...Array<string>(3).fill('RSL_STORAGE_LOCKED'), 'open']);
  });

  test('works in a directory whose path is too long for a socket address', async () => {
    const directory = path.join(createTempDirectory(), 'd'.repeat(100), 'e'.repeat(100));
    const { log } = await openAndRecover(directory);
    await expect(openFileLog(directory)).rejects.toMatchObject({ code: 'RSL_STORAGE_LOCKED' });
    await log.close();
    await (await openAndRecover(directory)).log.close();
  });

  test('does not accumulate stale lock files', async () => {
    const directory = createTempDirectory();
    for (const _ of range(1, 5)) await (await openAndRecover(directory)).log.close();
    const locks = fs.readdirSync(directory).filter((name) => name.startsWith('lock.'));
    expect(locks).toEqual([]);
  });
});

test('recovers every acknowledged append after kill -9', async () => {
  const directory = createTempDirectory();
  let before = 0;
  for (const round of range(1, 4)) {
    const child = startChild('append', directory);
    await child.waitForMessage((line) => Number(line) >= before + round * 150);
    child.child.kill('SIGKILL');
    await child.waitForExit();
    const durable = Math.max(...child.messages.map(Number).filter((n) => !Number.isNaN(n)));
    const { log, records } = await openAndRecover(directory, {
      ...smallOptions,
      segmentBytes: 256 * 1024,
    });
    expect(records.length).toBeGreaterThanOrEqual(durable);
    const expected = range(1, records.length).map((n) =>
      formatRecord(vote(n, 1, (n * 97) % 9_000)),
    );
    expect(formatRecords(records)).toEqual(expected);
    before = records.length;
    await log.close();
  }
});

test('does not keep the process alive while the log is idle', async () => {
  const child = startChild('idle', createTempDirectory());
  await child.waitForMessage(equals('open'));
  expect(await child.waitForExit()).toBe(0);
});

test('can be recreated on another thread from its remote descriptor', async () => {
  const directory = createTempDirectory();
  const { remote } = fileLog(directory, { segmentBytes: 65_536 });
  expect(structuredClone(remote)).toEqual(remote);
  const module = (await import(remote?.module as string)) as Record<string, unknown>;
  const createPort = module[remote?.name as string] as (
    options: unknown,
  ) => ReturnType<typeof fileLog>;
  const log = await createPort(remote?.options).open(createContext());
  await recoverRecords(log);
  await append(log, [vote(1)]);
  await log.close();
});
