/** A node process of `bench tracker`. */
import { startNode } from '@rsl/node';
import type { MemberSetup } from '../../process-group.ts';
import { tracker } from './issues.ts';

export function nodeFunctions({ dataDir, id, members }: MemberSetup) {
  const node = startNode({ machine: tracker, id, members, dataDir });
  return {
    createGroup: async () => (await node).createGroup(),
    leader: async () => (await node).status().leader,
    save: async () => {
      await (await node).snapshots.saveNow();
    },
    boardEvaluations: async () =>
      (await node).queries.boardEvaluations(undefined, { consistency: 'local' }),
  };
}

export type TrackerNode = ReturnType<typeof nodeFunctions>;
