/** The version of the server's replicated behavior: its commands, replies and snapshots. */

/**
 * Increase this version when you add a command, change a command's effect or reply, or change the
 * snapshot format. Keep the old behavior until `Keyspace.groupVersion` reaches the new version: old
 * and new servers run side by side during an upgrade, and a new server replays old slots.
 */
export const applicationVersion = 1;
