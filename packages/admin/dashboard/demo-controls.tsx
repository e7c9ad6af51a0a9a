/** The controls of the local demo. The process of `npm start` handles their requests. */
import { useState } from 'preact/hooks';
import { type Outcome, post } from './api.ts';
import { Button } from './elements.tsx';
import type { Demo } from './polling.ts';

interface Props {
  readonly demo: Demo;
  /** When `demo` was requested, by `performance.now()`. */
  readonly requestedAtMs: number;
  readonly leader: number | undefined;
  readonly onOutcome: (outcome: Outcome) => void;
}

const verbs = { stopped: 'Restart', starting: 'Starting', running: 'Kill' };

export function DemoControls({ demo, requestedAtMs, leader, onOutcome }: Props) {
  // A button stays disabled until a poll shows the result of its last request.
  const [answeredAtMs, setAnsweredAtMs] = useState<Record<string, number>>({});
  const isBusy = (id?: number): boolean => (answeredAtMs[id ?? 'load'] ?? 0) > requestedAtMs;
  async function send(name: string, id?: number): Promise<void> {
    const record = (atMs: number): void =>
      setAnsweredAtMs((times) => ({ ...times, [id ?? 'load']: atMs }));
    record(Infinity);
    onOutcome(await post(`demo/${name}`, { id }));
    record(performance.now());
  }
  const canKillLeader = demo.replicas.some(
    ({ id, state }) => id === leader && state === 'running' && !isBusy(id),
  );
  return (
    <section class="demo" aria-label="Local demo">
      <p>
        <strong>Local demo</strong> Start the load, then kill the leader to see a failover.
      </p>
      <div class="buttons">
        <Button
          class="primary load"
          isDisabled={isBusy()}
          onClick={() => void send(demo.isLoadRunning ? 'stop-load' : 'start-load')}
        >
          {demo.isLoadRunning ? 'Stop load' : 'Start load'}
        </Button>
        <Button isDisabled={!canKillLeader} onClick={() => void send('kill', leader)}>
          Kill the leader
        </Button>
        {demo.replicas.map(({ id, state }) => (
          <Button
            key={id}
            class={state === 'running' ? 'replica' : 'replica primary'}
            isDisabled={state === 'starting' || isBusy(id)}
            onClick={() => void send(state === 'running' ? 'kill' : 'restart', id)}
          >
            {verbs[state]} member {id}
          </Button>
        ))}
      </div>
    </section>
  );
}
