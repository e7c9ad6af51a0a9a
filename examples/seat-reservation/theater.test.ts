/** Tests the machine: its rules on one instance, and then a whole group under simulated faults. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testMachine } from '@rsl/node';
import { simulateMachine } from '@rsl/simulator';
import { theater } from './theater.ts';

const anna = { token: 'aaaaaaaa-0000-4000-8000-000000000000', email: 'anna@example.com' };
const ben = { token: 'bbbbbbbb-0000-4000-8000-000000000000', email: 'ben@example.com' };
const holdMs = 1_000;

await test('a seat goes to the customer who holds it', async () => {
  const { commands } = await testMachine(theater);
  await commands.hold({ ...anna, seat: 1, holdMs });
  await assert.rejects(commands.hold({ ...ben, seat: 1, holdMs }), { code: 'taken' });
  await assert.rejects(commands.book({ ...ben, seat: 1 }), { code: 'not-held' });
  await commands.book({ ...anna, seat: 1 });
  await assert.rejects(commands.hold({ ...ben, seat: 1, holdMs }), { code: 'taken' });
});

await test('a hold expires unless it is booked, even across a restart', async () => {
  const machine = await testMachine(theater);
  for (const seat of [1, 2]) await machine.commands.hold({ ...anna, seat, holdMs });
  await machine.commands.book({ ...anna, seat: 1 });
  await machine.restart();
  await machine.advanceTime(holdMs - 1);
  assert.deepEqual(await machine.queries.seats(), { held: [2], sold: [1] });
  await machine.advanceTime(1);
  assert.deepEqual(await machine.queries.seats(), { held: [], sold: [1] });
  await assert.rejects(machine.commands.book({ ...anna, seat: 2 }), { code: 'not-held' });
});

await test('a repeated booking returns the first result, and sends no second email', async () => {
  const machine = await testMachine(theater);
  await machine.commands.hold({ ...anna, seat: 1, holdMs });
  const first = await machine.commands.book({ ...anna, seat: 1 });
  assert.deepEqual(await machine.commands.book({ ...anna, seat: 1 }), first);
  const recipients = machine.effects.map(({ payload }) => payload.to);
  assert.deepEqual(recipients, [anna.email]);
});

await test('a sold seat is never held again, despite crashes and partitions', async () => {
  const report = await simulateMachine(theater, {
    command(random) {
      const args = { ...random.pick([anna, ben]), seat: 1 + random.nextInt(20), holdMs };
      return { name: random.pick(['hold', 'book'] as const), args };
    },
    query: () => ({ name: 'seats' }),
    invariant: ({ bookings, holds }) => [...holds.keys()].every((seat) => !bookings.has(seat)),
  });
  // The run proves little unless customers have competed for seats, and booked some.
  const { book, hold } = report.commands;
  assert.ok(hold.rejected > 0 && book.succeeded > 0);
});
