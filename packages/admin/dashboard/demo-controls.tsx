/** The controls of the local demo. The process of `npm start` handles their requests. */
import { type Outcome, post } from './api.ts';
import { Button } from './elements.tsx';
import type { Demo } from './polling.ts';

interface Props {
  readonly demo: Demo;
  readonly leader: number | undefined;
  readonly onOutcome: (outcome: Outcome) => void;
}

export function DemoControls({ demo, leader, onOutcome }: Props) {
  const send = (name: string, body = {}): void => void post(`demo/${name}`, body).then(onOutcome);
  const isLeaderRunning = demo.replicas.some(({ id, isRunning }) => id === leader && isRunning);
  return (
    <section class="demo" aria-label="Local demo">
      <p>
        <strong>Local demo</strong> Start the load, then kill the leader to see a failover.
      </p>
      <div class="buttons">
        <Button
          class="primary"
          onClick={() => send(demo.isLoadRunning ? 'stop-load' : 'start-load')}
        >
          {demo.isLoadRunning ? 'Stop load' : 'Start load'}
        </Button>
        <Button isDisabled={!isLeaderRunning} onClick={() => send('kill', { id: leader })}>
          Kill the leader
        </Button>
        {demo.replicas.map(({ id, isRunning }) => (
          <Button
            key={id}
            class={isRunning ? '' : 'primary'}
            onClick={() => send(isRunning ? 'kill' : 'restart', { id })}
          >
            {isRunning ? 'Kill' : 'Restart'} member {id}
          </Button>
        ))}
      </div>
    </section>
  );
}
