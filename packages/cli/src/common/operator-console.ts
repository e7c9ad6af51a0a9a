/** Asks the operator to confirm a step that can lose data. */
import { createInterface } from 'node:readline/promises';
import { InvalidOptionError } from '@rsl/core';
import { printToStderr } from './output.ts';

export interface OperatorConsole {
  print(this: void, text: string): void;
  /** Asks the operator a question. This property is undefined if there is no terminal. */
  readonly prompt: ((this: void, question: string) => Promise<string>) | undefined;
}

export const notConfirmedError = (reason: string): InvalidOptionError =>
  new InvalidOptionError('yes', `nothing was written because ${reason}`);

/** Creates a console that prints to stderr, because stdout is reserved for the JSON result. */
export const createOperatorConsole = (): OperatorConsole => ({
  print: printToStderr,
  prompt: process.stdin.isTTY && process.stderr.isTTY ? promptOnTerminal : undefined,
});

async function promptOnTerminal(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return await terminal.question(question);
  } finally {
    terminal.close();
  }
}
