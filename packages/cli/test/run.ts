/** Runs `rsl` in this process. */
import { vi } from 'vitest';
import { addOperatorCommands, createBaseProgram } from '../src/index.ts';

/** Returns what the command has written to stdout. Only one call may run at a time. */
export async function rsl(...args: readonly string[]): Promise<string> {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    await addOperatorCommands(createBaseProgram('rsl')).parseAsync([...args], { from: 'user' });
    return write.mock.calls.map(([text]) => String(text)).join('');
  } finally {
    write.mockRestore();
  }
}

export const rslJson = async (...args: readonly string[]): Promise<unknown> =>
  JSON.parse(await rsl(...args, '--json'));
