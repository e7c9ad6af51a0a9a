import { createInterface } from 'node:readline/promises';

/** Who runs a command. */
export interface OperatorConsole {
  print(this: void, text: string): void;
  /** Undefined: nobody is there who could answer. */
  readonly prompt: ((this: void, question: string) => Promise<string>) | undefined;
}

/** On stderr, for stdout has what programs read. */
export const createOperatorConsole = (): OperatorConsole => ({
  print: (text) => void process.stderr.write(`${text}\n`),
  prompt: process.stdin.isTTY && process.stderr.isTTY ? ask : undefined,
});

async function ask(question: string): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return await terminal.question(question);
  } finally {
    terminal.close();
  }
}
