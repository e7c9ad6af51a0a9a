import { stateCommands } from '../state-commands/state-commands.ts';
import { clientCommand } from './client.ts';
import { commandCommand } from './introspection.ts';
import { CommandTable } from './command-table.ts';
import { configCommand } from './config.ts';
import { infoCommands } from './info.ts';
import { membersCommand } from './members.ts';
import { connectionCommands, slotCommand } from './connection-commands.ts';
import { persistenceCommands, snapshotCommands } from './snapshots.ts';
import { transactionCommands } from './transactions.ts';

/** The one table: arity, kind and key positions of everything a client may send. */
export const allCommands = new CommandTable([
  ...stateCommands,
  ...transactionCommands,
  ...connectionCommands,
  slotCommand,
  ...infoCommands,
  ...persistenceCommands,
  ...snapshotCommands,
  membersCommand,
  clientCommand,
  commandCommand,
  configCommand,
]);
