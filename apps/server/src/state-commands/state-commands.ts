/** Lists all commands that can appear in the replicated log or in a MULTI transaction. */
import { bitmapCommands } from './bitmaps.ts';
import { blockingCommands } from './blocking.ts';
import type { StateCommand } from './command.ts';
import { expiryCommands } from './expiry.ts';
import { hashCommands } from './hashes.ts';
import { keyCommands } from './keys.ts';
import { listCommands } from './lists.ts';
import { numberCommands } from './numbers.ts';
import { eventFlagsCommand, pubsubCommands, subscriberCountsCommand } from './pubsub.ts';
import { statelessCommands } from './pure.ts';
import { createScriptCommands } from './scripts.ts';
import { setCommands } from './sets.ts';
import { sortedSetCommands } from './sorted-sets.ts';
import { streamCommands } from './streams.ts';
import { stringCommands } from './strings.ts';

export const stateCommands: readonly StateCommand[] = [
  ...statelessCommands,
  ...pubsubCommands,
  ...stringCommands,
  ...numberCommands,
  ...bitmapCommands,
  ...keyCommands,
  ...expiryCommands,
  ...listCommands,
  ...blockingCommands,
  ...hashCommands,
  ...setCommands,
  ...sortedSetCommands,
  ...streamCommands,
  ...createScriptCommands((name) => stateCommandByEitherCase.get(name)),
];

export const stateCommandByName = new Map(stateCommands.map((command) => [command.name, command]));

const stateCommandByEitherCase = new Map<string, StateCommand>([
  ...stateCommandByName,
  ...stateCommands.map((command) => [command.name.toUpperCase(), command] as const),
]);

/** All commands, indexed by ID. Includes the internal commands that only servers propose. */
export const stateCommandById: readonly (StateCommand | undefined)[] = Array.from(
  { length: 256 },
  (_, id) =>
    [...stateCommands, subscriberCountsCommand, eventFlagsCommand].find(
      (command) => command.id === id,
    ),
);
