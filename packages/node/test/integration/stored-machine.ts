/** A machine whose state is on disk, with the module that a node beyond loopback needs. */
import { defineMachine, onDisk } from '@rsl/machine';

export const stored = defineMachine({ module: import.meta.url, state: onDisk(), commands: {} });
