/** Runs `rsl-server certs` or `rsl-server users` in this process. */
import { Command } from 'commander';
import { vi } from 'vitest';
import { addCertsCommands } from '../src/certs/certs-command.ts';
import { addUsersCommands } from '../src/users/users-command.ts';

/** Returns the output. */
export async function runOffline(...args: readonly string[]): Promise<string> {
  const root = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  addCertsCommands(root);
  addUsersCommands(root);
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    await root.parseAsync([...args], { from: 'user' });
    return write.mock.calls.map(([text]) => String(text)).join('');
  } finally {
    write.mockRestore();
  }
}
