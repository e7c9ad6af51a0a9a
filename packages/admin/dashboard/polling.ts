/** Polls the server while the page is visible, and detects when the data is stale. */
import { useEffect, useState } from 'preact/hooks';
import { get, RequestError } from './api.ts';
import type { DashboardData, DashboardResponse } from './data.ts';
import { addToHistory, type GapCause } from './history.ts';

const intervalMs = 1_000;
/** Drawing the page costs far more than answering it, and a healthy group needs less attention. */
const healthyIntervalMs = 2_000;
/** A response takes up to 3.5 seconds if the member has to gather new evidence for its verdict. */
const staleAfterMs = 4_000;

/** Only the proxy of the local demo (`npm start`) adds this to its responses. */
export interface Demo {
  readonly isLoadRunning: boolean;
  readonly replicas: readonly {
    readonly id: number;
    readonly state: 'stopped' | 'starting' | 'running';
  }[];
}

/** The demo sends a `message` instead of data if no replica responds. */
type PollResponse = (DashboardResponse | { readonly message: string }) & { readonly demo?: Demo };

export interface PollState {
  /** The last data that arrived, and the browser's time of its arrival. */
  readonly data?: DashboardData;
  readonly receivedAtMs?: number;
  readonly demo?: Demo | undefined;
  /** When `demo` was requested, by `performance.now()`. */
  readonly requestedAtMs?: number;
  /** If present, `data` is stale. */
  readonly error?: RequestError;
}

export function usePolling(): PollState {
  const [state, setState] = useState<PollState>({});
  useEffect(() => void pollWhilePageIsOpen(setState), []);
  return state;
}

async function pollWhilePageIsOpen(publish: (state: PollState) => void): Promise<void> {
  let state: PollState = {};
  const gapCauses = new Set<GapCause>();
  // After a 401, each further request would make the browser ask for a password again.
  while (state.error?.status !== 401) {
    while (document.hidden) {
      gapCauses.add('hidden');
      await new Promise((resolve) => addEventListener('visibilitychange', resolve, { once: true }));
    }
    const startedAtMs = performance.now();
    const staleTimer = setTimeout(() => {
      publish({ ...state, error: new RequestError('The server is not responding.') });
    }, staleAfterMs);
    state = { ...(await poll(state, [...gapCauses])), requestedAtMs: startedAtMs };
    if (state.error === undefined) gapCauses.clear();
    else gapCauses.add('failed');
    clearTimeout(staleTimer);
    publish(state);
    const isHealthy = state.error === undefined && state.data?.overview.health.kind === 'healthy';
    const delayMs = isHealthy && state.demo === undefined ? healthyIntervalMs : intervalMs;
    await new Promise((resolve) => setTimeout(resolve, startedAtMs + delayMs - performance.now()));
  }
}

async function poll(state: PollState, gapCauses: readonly GapCause[]): Promise<PollState> {
  try {
    const response = await get<PollResponse>('api/dashboard');
    const { demo } = response;
    if (!('overview' in response)) {
      return { ...state, demo, error: new RequestError(response.message) };
    }
    return { data: addToHistory(state.data, response, gapCauses), receivedAtMs: Date.now(), demo };
  } catch (error) {
    return { ...state, demo: undefined, error: error as RequestError };
  }
}
