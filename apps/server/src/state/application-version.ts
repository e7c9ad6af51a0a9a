/** The version of the server's replicated behavior: its commands, replies and snapshots. */

/**
 * Increase this version when you add a command, or change the snapshot format or any effect or
 * reply of a command. Keep the old behavior until `Keyspace.groupVersion` reaches the new version,
 * because old and new servers run side by side during an upgrade, and a new server replays old
 * slots.
 */
export const applicationVersion = 1;
