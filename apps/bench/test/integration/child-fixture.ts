/** The child process of child.test.ts. */
import { serveRpc } from '../../src/child.ts';

const functions = {
  add: (a: number, b: number): number => a + b,
  hang: (): Promise<void> => new Promise(() => {}),
  exit: (code: number): void => process.exit(code),
  fail: (code: string): void => {
    throw Object.assign(new Error('no device'), { code });
  },
};

export type FixtureFunctions = typeof functions;

serveRpc(functions);
