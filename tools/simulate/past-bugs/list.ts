/**
 * Bugs that this repository once had, with the edits that bring each one back in today's code.
 * They measure the simulator, so do not add a fault or a script for the sake of one of them.
 */
import type { SourceEdit } from '../../mutants/mutant.ts';

export interface PastBug {
  readonly name: string;
  readonly description: string;
  /** The commit that fixed the bug. */
  readonly fixedBy: string;
  /** Reverts the fix, and any later defense that would hide the bug. */
  readonly edits: readonly SourceEdit[];
}

const groupCreator = 'packages/core/src/engine/startup/group-creator.ts';
const connection = 'packages/peering/src/connection/connection.ts';
const snapshotStore = 'packages/snapshot/src/store/file-snapshot-store.ts';
const startNode = 'packages/node/src/startup/start-node.ts';

/** Leaves only received bytes and a shrinking send backlog as signs that a peer is alive. */
const ignoreFramesInTransit: readonly SourceEdit[] = [
  { file: connection, find: 'if (nowMs - this.#wroteAtMs >=', replace: 'if (-1 >=' },
  { file: connection, find: 'if (other.#isMidFrame)', replace: 'if (false)' },
  { file: connection, find: 'if (answersOurMark)', replace: 'if (false)' },
];

export const pastBugs: readonly PastBug[] = [
  {
    name: 'created-before-quorum',
    description:
      'Group creation succeeded once the caller alone had stored the configuration, so the loss ' +
      'of that one disk left the other members waiting forever.',
    fixedBy: '5e1f369c',
    edits: [
      {
        file: groupCreator,
        find: 'if (!this.#isEstablished(membership)) return;',
        replace: '',
      },
    ],
  },
  {
    name: 'automatic-creation',
    description:
      'The first listed node created a group if none contacted it within a second, so it created ' +
      'a second group after losing its disk while the later members were unreachable.',
    fixedBy: 'f1248af7',
    edits: [
      {
        file: startNode,
        find: "import { configChange } from '@rsl/config-change';",
        replace: `import timers from 'node:timers/promises';
          import { configChange } from '@rsl/config-change';`,
      },
      {
        file: startNode,
        find: 'logWhileWaiting(replica, logger);',
        replace: `logWhileWaiting(replica, logger);
          const pause = (ms: number) => timers.setTimeout(ms, 0, { signal: replica.ended });
          const needsGroup = () => replica.status().configuration === 0;
          const createGroup = async () => {
            for (let step = 0; step < 20 && needsGroup(); step += 1) await pause(50);
            while (needsGroup()) {
              await replica.createGroup(members, { timeoutMs: 5_000 }).catch(() => {});
              await pause(200);
            }
          };
          if (members.every((member) => member.id >= id) && ownMember !== undefined)
            createGroup().catch(() => {});`,
      },
    ],
  },
  {
    name: 'creation-omits-peer',
    description: 'A node created a group without its configured peers, which already had one.',
    fixedBy: 'cbec4602',
    edits: [{ file: groupCreator, find: '&& omitted.length > 0 &&', replace: '&& false &&' }],
  },
  {
    name: 'lost-truncation',
    description:
      'A log never opened again if its lost tail held only a truncation that had deleted segments.',
    fixedBy: 'd4b25b11',
    edits: [
      {
        file: 'packages/log-file/src/read/recover.ts',
        find: 'if (catalog.position > marker.position || sequence >',
        replace: 'if (catalog.position >= marker.position || sequence >',
      },
    ],
  },
  {
    name: 'reclaim-during-replay',
    description: 'A background write let the log remove a segment that recovery had yet to read.',
    fixedBy: '898af9dd',
    edits: [
      {
        file: 'packages/log-file/src/read/replay.ts',
        find: 'withPinnedSegments([...state.segments], ',
        replace: 'withPinnedSegments([], ',
      },
    ],
  },
  {
    name: 'full-log-stays-full',
    description:
      'If a read delayed the removal of a segment, only the next write retried it, and a full ' +
      'log has no next write.',
    fixedBy: 'a0ecd76a',
    edits: [
      {
        file: 'packages/log-file/src/write/appender.ts',
        find: 'this.#reclaimer.reclaimNext();\n    this.#context.pool.adjustSpares();',
        replace: 'this.#context.pool.adjustSpares();',
      },
    ],
  },
  {
    name: 'descriptor-shortage',
    description: 'The log took a passing lack of file descriptors for a failed disk, and stopped.',
    fixedBy: 'e0914643',
    edits: [
      {
        file: 'packages/log-file/src/format/file-system.ts',
        find: 'function isDescriptorShortage(error: unknown): boolean {',
        replace: 'function isDescriptorShortage(error: unknown): boolean { return false;',
      },
    ],
  },
  {
    name: 'unsynced-snapshot-name',
    description:
      'After a crash between the rename of a snapshot and the sync of its directory, the next ' +
      'start truncated the log for a snapshot that a power loss could still remove.',
    fixedBy: 'f72c194f',
    edits: [
      {
        file: snapshotStore,
        find: 'await files.syncDirectory(this.#directory);\n    const names =',
        replace: 'const names =',
      },
    ],
  },
  {
    name: 'copy-stays-busy',
    description:
      'After one failure to list its directory, a snapshot store refused every later download.',
    fixedBy: 'f72c194f',
    edits: [
      {
        file: snapshotStore,
        find: 'const open = async () => FileSnapshotWriter.open(options, await shouldResume());',
        replace: `const resume = await shouldResume();
          const open = async () => FileSnapshotWriter.open(options, resume);`,
      },
    ],
  },
  {
    name: 'slow-write-looks-dead',
    description:
      'A ping waited behind a long write on a slow link, so a working connection was closed.',
    fixedBy: '72658d94',
    edits: [
      { file: connection, find: 'if (hasWriteProgress)', replace: 'if (false)' },
      ...ignoreFramesInTransit,
    ],
  },
  {
    name: 'slow-frame-looks-dead',
    description:
      'A large frame that had left the process but was still in transit delayed the pings of ' +
      'both lanes, so a working link was closed.',
    fixedBy: '00434782',
    edits: ignoreFramesInTransit,
  },
  {
    name: 'stale-addresses',
    description:
      'Nodes that restarted at new addresses, with a corrected list, dialed only the stored ones.',
    fixedBy: '853469ec',
    edits: [
      {
        file: 'packages/core/src/engine/admission/address-chooser.ts',
        find: 'if (this.#listed.size === 0) return false;',
        replace: 'return false;',
      },
      {
        file: startNode,
        find: 'new OwnAddressUpdater(',
        replace: 'false && new OwnAddressUpdater(',
      },
    ],
  },
];

/** Turns contracts off in the sources, which then behave like the production build. */
export const disableContracts: SourceEdit = {
  file: 'tools/repo/build/run-sources.mjs',
  find: 'globalThis.CONTRACTS = ',
  replace: 'globalThis.CONTRACTS = false && ',
};
