/** The state machine of `bench tracker`: an issue tracker, indexed as in docs/guide/indexes.md. */
import { cache, defineMachine } from '@rsl/machine';

export const statuses = ['backlog', 'todo', 'doing', 'done'] as const;
type Status = (typeof statuses)[number];

/** A position in the order of issues, which is by time and then by ID. */
interface Cursor {
  readonly updatedAt: number;
  readonly id: number;
}

export interface PageQuery {
  readonly project: number;
  readonly label: string;
  readonly before: Cursor;
}

/** Each array holds the IDs of issues, oldest first. */
interface Project {
  readonly all: number[];
  readonly columns: Record<Status, number[]>;
  readonly byLabel: Map<string, number[]>;
}

type Issue = ReturnType<typeof createIssue>;
type State = ReturnType<typeof createState>;

export const pageSize = 25;
const cardsPerColumn = 10;
/** Every new issue has an `updatedAt` below this. */
export const createdBefore = 2 ** 23;

/** A tenth of the issues are in project 0. Every other project has 90. */
export const projectOf = (id: number): number => (id % 10 === 0 ? 0 : 1 + Math.floor(id / 100));

export function createIssue(id: number) {
  const pick = (salt: number, count: number): number => {
    const mixed = Math.imul(id + 1, 2_654_435_761) ^ (id >>> 3) ^ Math.imul(salt, 40_503);
    return (Math.imul(mixed, 2_246_822_519) >>> 9) % count;
  };
  return {
    id,
    project: projectOf(id),
    title: `word${pick(1, 100)} word${pick(2, 1_000)} breaks word${pick(3, 10_000)}`,
    status: statuses[pick(4, 4)] as Status,
    priority: pick(5, 4),
    assignee: `user-${pick(6, 20)}`,
    updatedAt: pick(7, createdBefore),
    labels: [`label-${pick(8, 5)}`, `area-${pick(9, 30)}`],
    comments: [{ author: 'user-1', text: `I can reproduce issue ${id}.` }],
  };
}

const createState = () => ({
  issues: new Map<number, Issue>(),
  projects: new Map<number, Project>(),
  idsByWord: new Map<string, Set<number>>(),
});

const issueOf = ({ issues }: State, id: number | undefined) => issues.get(id as number) as Issue;
const indexesOf = ({ projects }: State, project: number) => projects.get(project) as Project;
const compare = (a: Cursor, b: Cursor): number => a.updatedAt - b.updatedAt || a.id - b.id;

function cardOf({ assignee, id, priority, title, updatedAt }: Issue) {
  return { id, title, priority, assignee, updatedAt };
}
export type Card = ReturnType<typeof cardOf>;

function countBefore(state: State, ids: readonly number[], cursor: Cursor): number {
  let [low, high] = [0, ids.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compare(issueOf(state, ids[middle]), cursor) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the sorted arrays in which `issue` belongs, and creates the missing ones. */
function sortedArraysOf(state: State, { labels, project, status }: Issue): number[][] {
  const { all, byLabel, columns } = indexesOf(state, project);
  for (const label of labels) if (!byLabel.has(label)) byLabel.set(label, []);
  return [all, columns[status], ...labels.map((label) => byLabel.get(label) as number[])];
}

function addToIndexes(state: State, issue: Issue): void {
  for (const ids of sortedArraysOf(state, issue))
    ids.splice(countBefore(state, ids, issue), 0, issue.id);
}

function removeFromIndexes(state: State, issue: Issue): void {
  for (const ids of sortedArraysOf(state, issue)) ids.splice(countBefore(state, ids, issue), 1);
}

/** Not replicated: each node counts its own evaluations, and only `boardEvaluations` reads this. */
const evaluations = cache({ board: 0 });

export const tracker = defineMachine({
  module: import.meta.url,
  state: createState,
  commands: {
    fill(state, { before, from }: { from: number; before: number }) {
      const { idsByWord, issues, projects } = state;
      for (let id = from; id < before; id += 1) {
        const issue = createIssue(id);
        if (!projects.has(issue.project)) {
          const columns = { backlog: [], todo: [], doing: [], done: [] };
          projects.set(issue.project, { all: [], columns, byLabel: new Map() });
        }
        issues.set(id, issue);
        addToIndexes(state, issue);
        for (const word of issue.title.split(' ')) {
          if (!idsByWord.has(word)) idsByWord.set(word, new Set());
          idsByWord.get(word)?.add(id);
        }
      }
    },
    move(state, { id, status, updatedAt }: Cursor & { status: Status }) {
      const issue = issueOf(state, id);
      removeFromIndexes(state, issue);
      issue.status = status;
      issue.updatedAt = updatedAt;
      addToIndexes(state, issue);
    },
    /** No board shows comments. */
    comment(state, id: number) {
      issueOf(state, id).comments.push({ author: 'user-2', text: 'Me too.' });
    },
  },
  queries: {
    issue: issueOf,
    counts: (state, project: number) =>
      statuses.map((status) => indexesOf(state, project).columns[status].length),
    /** `viewer` only makes the queries differ, because a node evaluates equal watches once. */
    board(state, { project }: { project: number; viewer: number }) {
      evaluations.board += 1;
      const { columns } = indexesOf(state, project);
      return statuses.map((status) => {
        const newest = columns[status].slice(-cardsPerColumn).toReversed();
        const cards = newest.map((id) => cardOf(issueOf(state, id)));
        return { count: columns[status].length, cards };
      });
    },
    boardEvaluations: () => evaluations.board,
    scannedPage: (state, { before, label, project }: PageQuery) =>
      Object.values(indexesOf(state, project).columns)
        .flatMap((ids) => ids.map((id) => issueOf(state, id)))
        .filter((issue) => issue.labels.includes(label) && compare(issue, before) < 0)
        .toSorted((a, b) => compare(b, a))
        .slice(0, pageSize)
        .map(cardOf),
    filteredPage(state, { before, label, project }: PageQuery) {
      const { all } = indexesOf(state, project);
      const cards: Card[] = [];
      for (let i = countBefore(state, all, before) - 1; i >= 0 && cards.length < pageSize; i -= 1) {
        const issue = issueOf(state, all[i]);
        if (issue.labels.includes(label)) cards.push(cardOf(issue));
      }
      return cards;
    },
    indexedPage(state, { before, label, project }: PageQuery) {
      const ids = indexesOf(state, project).byLabel.get(label) ?? [];
      const end = countBefore(state, ids, before);
      const page = ids.slice(Math.max(0, end - pageSize), end).toReversed();
      return page.map((id) => cardOf(issueOf(state, id)));
    },
    search(state, words: string[]) {
      const sets = words.map((word) => state.idsByWord.get(word) ?? new Set<number>());
      const [smallest = [], ...others] = sets.toSorted((a, b) => a.size - b.size);
      const ids = [...smallest].filter((id) => others.every((set) => set.has(id)));
      return ids.slice(0, pageSize).map((id) => cardOf(issueOf(state, id)));
    },
    /** Counts the open issues of each assignee, by a scan of all issues. */
    aggregate({ issues }) {
      const counts = new Map<string, number>();
      for (const { assignee, status } of issues.values())
        if (status !== 'done') counts.set(assignee, (counts.get(assignee) ?? 0) + 1);
      return counts;
    },
  },
});
