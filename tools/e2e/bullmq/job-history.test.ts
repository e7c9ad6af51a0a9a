/** Tests that the check of the BullMQ suite finds each kind of loss. */
import { expect, test } from 'vitest';
import { isDurable, JobHistory, type JobVerdict } from './job-history.ts';

type Event = 'onAcknowledged' | 'onRun' | 'onCompleted';

function check(events: readonly Event[], state?: 'completed' | 'failed'): JobVerdict {
  const history = new JobHistory();
  for (const event of events) history[event]('job');
  const idsIn = (name: string): Set<string> => new Set(state === name ? ['job'] : []);
  return history.check({ completed: idsIn('completed'), failed: idsIn('failed') });
}

test('a job may run twice, and the reply to its completion may be lost', () => {
  const verdict = check(['onRun', 'onAcknowledged', 'onRun'], 'completed');
  expect(verdict).toMatchObject({ acknowledged: 1, duplicated: 1 });
  expect(isDurable(verdict)).toBe(true);
});

test.each<[string, keyof JobVerdict, Event[], ('completed' | 'failed')?]>([
  ['never runs', 'lost', []],
  ['fails without running', 'lost', [], 'failed'],
  ['runs and then vanishes', 'forgotten', ['onRun']],
  ['completes and then fails', 'undone', ['onRun', 'onCompleted'], 'failed'],
  ['completes twice', 'undone', ['onRun', 'onCompleted', 'onRun', 'onCompleted'], 'completed'],
])('an acknowledged job that %s counts as %s', (...[, kind, events, state]) => {
  const verdict = check(['onAcknowledged', ...events], state);
  expect(verdict[kind]).toBe(1);
  expect(isDurable(verdict)).toBe(false);
});
