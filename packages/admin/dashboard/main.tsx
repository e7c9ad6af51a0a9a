/**
 * The entry point of the dashboard. The browser may share its CPU with a replica, so the page
 * renders once per poll and has no animations.
 */
import { render } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { DashboardData } from './data.ts';
import { ActionDialog } from './action-dialog.tsx';
import type { Action } from './actions.tsx';
import { Alarms, Progress, Timeline } from './activity.tsx';
import type { Outcome } from './api.ts';
import { Charts } from './charts.tsx';
import { DemoControls } from './demo-controls.tsx';
import { Button, Icon, Notice } from './elements.tsx';
import { Members } from './members.tsx';
import { usePolling } from './polling.ts';
import { Slots } from './slots.tsx';
import { Banner, Summary } from './summary.tsx';
import { useTheme } from './theme.ts';

/** How long the result of an action is shown. */
const successMs = 8_000;
const failureMs = 30_000;

function Dashboard() {
  const state = usePolling();
  const [theme, toggleTheme] = useTheme();
  const [action, setAction] = useState<Action>();
  const [outcome, setOutcome] = useState<Outcome>();
  const { data, demo, requestedAtMs = 0 } = state;
  const isStale = state.error !== undefined;
  const onAction = (chosen: Action): void => {
    setOutcome(undefined);
    setAction(chosen);
  };
  return (
    <>
      <header class="top">
        <Heading data={data} />
        <Toast outcome={outcome} onDismiss={() => setOutcome(undefined)} />
        <Button onClick={toggleTheme}>
          <Icon name="theme" />
          {theme === 'dark' ? 'Light theme' : 'Dark theme'}
        </Button>
      </header>
      <main>
        {demo && (
          <DemoControls
            demo={demo}
            requestedAtMs={requestedAtMs}
            leader={data?.overview.leader}
            onOutcome={setOutcome}
          />
        )}
        <Banner {...state} />
        {data && (
          <div class={isStale ? 'panels stale' : 'panels'}>
            <Summary data={data} />
            <Alarms overview={data.overview} />
            <Members data={data} isStale={isStale} onAction={onAction} />
            <Charts samples={data.samples} theme={theme} />
            <Progress overview={data.overview} />
            <div class="columns">
              <Slots overview={data.overview} />
              <Timeline data={data} isStale={isStale} />
            </div>
          </div>
        )}
        {data && action && (
          <ActionDialog
            action={action}
            overview={data.overview}
            isStale={isStale}
            onOutcome={setOutcome}
            onClose={() => setAction(undefined)}
          />
        )}
      </main>
    </>
  );
}

function Heading({ data }: { data: DashboardData | undefined }) {
  const release = data?.overview.release?.active;
  return (
    <>
      <img src="icon.svg" alt="" width={28} height={28} />
      <h1>RSL {data && <span>Group {data.overview.group}</span>}</h1>
      {data && (
        <p>
          Viewed from member {data.overview.self} · user {data.user.name} ({data.user.role})
          {release && ` · active release ${release}`}
        </p>
      )}
    </>
  );
}

/** Has its own place in the header, which stays on screen, so that it covers no button. */
function Toast({ outcome, onDismiss }: { outcome: Outcome | undefined; onDismiss: () => void }) {
  useEffect(() => {
    const timer = outcome && setTimeout(onDismiss, outcome.isSuccess ? successMs : failureMs);
    return () => clearTimeout(timer);
  }, [outcome]);
  return (
    <div class="toast" role="status" aria-label="Result">
      {outcome && (
        <Notice tone={outcome.isSuccess ? 'good' : 'bad'}>
          {outcome.message}
          <Button onClick={onDismiss}>Dismiss</Button>
        </Notice>
      )}
    </div>
  );
}

render(<Dashboard />, document.body);
