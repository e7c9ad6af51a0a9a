/** The checks of the order of commands, and of refusals. */
import { expect, test } from 'vitest';
import { OutcomeChecker } from './outcomes.ts';

/** Returns a checker that has seen command 3 overtake command 2 of the same replica. */
function overtaken(): OutcomeChecker {
  const [checker, replica] = [new OutcomeChecker(), {}];
  checker.expectOrder(1, replica);
  checker.onExecuted(1, { slot: 1, offset: 0 });
  checker.onResult(1);
  for (const id of [2, 3]) checker.expectOrder(id, replica);
  checker.onExecuted(3, { slot: 2, offset: 0 });
  return checker;
}

test("a replica's commands may be reordered only if the leader may have changed", () => {
  const position = { slot: 3, offset: 0 };
  expect(() => overtaken().onExecuted(2, position)).toThrow('after the later command 3');
  const checker = overtaken();
  checker.forgetOrder();
  expect(() => checker.onExecuted(2, position)).not.toThrow();
});

test('a command may be reported as refused only if a refusal has taken its place', () => {
  const checker = new OutcomeChecker();
  const error = { code: 'RSL_VERSION_NOT_ACTIVE', outcome: 'not-executed' } as const;
  checker.onExecuted(1, { slot: 1, offset: 0, isRefusal: true });
  checker.onExecuted(2, { slot: 1, offset: 1 });
  expect(() => checker.onError(1, error)).not.toThrow();
  expect(() => checker.onError(2, error)).toThrow('has a not-executed outcome');
});
