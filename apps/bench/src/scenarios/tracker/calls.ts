/** The closed loops of `bench tracker`: the rate of each kind of call, and its CPU time. */
import { isDeepStrictEqual } from 'node:util';
import { randomBelow, roundTo } from '../../math.ts';
import { measureCallers } from '../../typed/callers.ts';
import { type Card, type PageQuery, projectOf } from './issues.ts';
import { nextMove, randomPage, randomSmallProjectIssue, type Setup } from './setup.ts';

export interface CallCost {
  readonly perSecond: number;
  /** The CPU time per call of RSL's leader, or of PostgreSQL's server. */
  readonly cpuUs: number;
}

/** A system that answers the query `indexedPage` for the same issues. */
export interface PageServer {
  readPage(query: PageQuery): Promise<Card[]>;
  /** The CPU time that the server has used so far. */
  cpuMs(): Promise<number>;
}

export const indexedPage = 'page by label index';
export const postgresqlPage = 'page in PostgreSQL';

const callerCount = 64;
/** With more callers, the scans would wait for each other for longer than a measurement lasts. */
const scanCallerCount = 2;

async function checkPages({ client: { queries } }: Setup, postgresql?: PageServer): Promise<void> {
  for (let i = 0; i < 10; i += 1) {
    const query = randomPage();
    const expected = await queries.scannedPage(query);
    const pages = [await queries.filteredPage(query), await queries.indexedPage(query)];
    if (postgresql !== undefined) pages.push(await postgresql.readPage(query));
    const wrong = pages.find((page) => !isDeepStrictEqual(page, expected));
    if (wrong !== undefined)
      throw new Error(`a page differs from a scan: ${JSON.stringify({ query, wrong, expected })}`);
  }
}

/** Throws if a call fails or a page is wrong. */
export async function measureCalls(setup: Setup, postgresql?: PageServer) {
  const { client, issueCount, nodes, seconds } = setup;
  const { commands, queries } = client;
  const costs: Record<string, CallCost> = {};
  const measure = async (
    title: string,
    call: () => Promise<unknown>,
    { callers = callerCount, server = undefined as PageServer | undefined } = {},
  ): Promise<void> => {
    const runCallers = async () => {
      const result = await measureCallers(Array.from({ length: callers }), 1_000 * seconds, call);
      if (result.errors > 0) throw new Error(`a call of "${title}" failed: ${result.firstError}`);
      return result;
    };
    await runCallers(); // The warm-up.
    const meter = server ?? (await nodes.findLeader()).probe;
    const cpuMsBefore = await meter.cpuMs();
    const { completed, ms } = await runCallers();
    const cpuUs = roundTo((1_000 * ((await meter.cpuMs()) - cpuMsBefore)) / completed, 1);
    costs[title] = { perSecond: Math.round((1_000 * completed) / ms), cpuUs };
  };
  const smallProjectIssue = (): number => randomSmallProjectIssue(issueCount);
  const project = (): number => projectOf(smallProjectIssue());
  const words = (): string[] => [`word${randomBelow(100)}`, `word${randomBelow(1_000)}`];

  await checkPages(setup, postgresql);
  await measure('point read', () => queries.issue(randomBelow(issueCount)));
  await measure('counts', () => queries.counts(project()));
  await measure('board', () => queries.board({ project: project(), viewer: 0 }));
  await measure('search', () => queries.search(words()));
  await measure('aggregate', () => queries.aggregate(), { callers: scanCallerCount });
  await measure('page by scan', () => queries.scannedPage(randomPage()), {
    callers: scanCallerCount,
  });
  await measure('page by time index', () => queries.filteredPage(randomPage()));
  await measure(indexedPage, () => queries.indexedPage(randomPage()));
  if (postgresql !== undefined)
    await measure(postgresqlPage, () => postgresql.readPage(randomPage()), { server: postgresql });
  // The writes come last, because PostgreSQL does not get them.
  await measure('move, small project', () => commands.move(nextMove(smallProjectIssue())));
  await measure('move, large project', () =>
    commands.move(nextMove(10 * randomBelow(issueCount / 10))),
  );
  await checkPages(setup);
  return costs;
}
