/** A timer has no caller, so only the node's log shows where it has failed. */
import { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { expect, test } from 'vitest';

const sourceThrowing = (error: string): string => `
import { ApplicationError, defineMachine, timer } from '@rsl/node';
export const machine = defineMachine({
  module: import.meta.url,
  state: () => ({}),
  timers: { expire: timer() },
  commands: {
    run: (_, __, { timers }) => timers.after(0).expire(),
    expire() { throw ${error}; },
  },
});`;

// A statement that fails in SQLite throws an ApplicationError.
test.each(["new TypeError('broken')", "new ApplicationError('sql', 'no such column')"])(
  'the log names the line of a timer that throws %s',
  async (error) => {
    const app = new TestApp();
    const { machine, file } = await app.deploy(sourceThrowing(error));
    const logged = new Promise<object>((resolve) => (app.logger.error = resolve));
    const node = await app.startMachine(machine);
    await node.commands.run();
    expect(await logged).toMatchObject({
      event: 'timer-set-aside',
      err: { stack: expect.stringContaining(`${file}:9:`) },
    });
  },
);
