/** `rsl unblock`, which lets a command or timer of a skipped slot run again without a deploy. */
import type { Command } from 'commander';
import { printMessage } from '../common/output.ts';
import { type RemoteFlags, remoteCommand, withAnyNode } from '../common/remote.ts';

export function addUnblockCommand(root: Command): void {
  remoteCommand(root, 'unblock')
    .description('Lets a handler of a skipped slot run again. A faulty one stops the group again.')
    .argument('<name>', 'a command or timer that the alarm calls-blocked names')
    .action(async (name: string, flags: RemoteFlags) => {
      const lifted = await withAnyNode(flags, (node) => node.call('handler.unblock', { name }));
      const blocks = lifted.map(({ kind, slot }) => `its ${kind}s since slot ${slot}`).join(', ');
      const hasTimers = lifted.some(({ kind }) => kind === 'timer');
      const hint = ` To run those that are set aside, use \`rsl set-aside retry --name ${name}\`.`;
      printMessage(`Unblocked ${name}: ${blocks}.${hasTimers ? hint : ''}`);
    });
}
