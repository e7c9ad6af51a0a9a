/** Tests when a dialer gives up on a link that is up but on which joins fail. */
import { type Clock, defaultLimits, silentLogger } from '@rsl/core';
import { expect, test } from 'vitest';
import type { Connection } from '../src/connection/connection.ts';
import { createConnectionContext } from '../src/connection/context.ts';
import type { TransportBackend } from '../src/connection/transport-backend.ts';
import { createHandshake } from '../src/link/admission.ts';
import { Dialer } from '../src/link/dialer.ts';
import type { Link } from '../src/link/link.ts';
import { internalPeeringOptions } from '../src/options.ts';

/** Returns the number of redials after each failed join. The failures are `gapMs` apart. */
function countRedials(handshakeTimeoutMs: number, gapMs: number): number[] {
  const clock: Clock = { nowMs: () => 0, wallMs: () => 0, everyMs: () => () => {}, defer() {} };
  const options = { handshakeTimeoutMs, connectionsMax: 2, deadAfterMs: 3_000 };
  const settings = { ...options, ...internalPeeringOptions(options) };
  let dials = 0;
  const context = {
    ...createConnectionContext(settings, clock, silentLogger),
    random: { nextInt: () => 0 },
    processSecret: '1'.repeat(16),
    processId: '2'.repeat(16),
    groupCount: () => 1,
    nextLinkNumber: () => (dials += 1),
  };
  const connection = {} as Connection;
  const backend = { dial: () => connection } as unknown as TransportBackend;
  const dialer = new Dialer(
    { host: 'two', port: 1 },
    {
      linkDeps: { backend, context, limits: defaultLimits },
      onWelcome: () => ({ isUp: true }) as Link,
      findLinkTo: () => undefined,
    },
  );
  dialer.requestLink({ onLinkReady() {} });
  const welcome = { kind: 'welcome', lane: 'votes', link: 1 } as const;
  dialer.onHandshake(connection, createHandshake(context, defaultLimits, welcome));
  return [1, 2, 3].map(() => {
    context.time.nowMs += gapMs;
    dialer.onJoinFailed();
    return dials - 1;
  });
}

test.each([5_000, 60_000])('dials again if joins keep timing out after %i ms', (timeoutMs) => {
  // The longest backoff and a late tick come on top of the timeout.
  expect(countRedials(timeoutMs, timeoutMs + 600)).toEqual([0, 1, 1]);
});

test('dials again once joins have been refused for five seconds', () => {
  expect(countRedials(5_000, 2_500)).toEqual([0, 0, 1]);
});

test('keeps the link after isolated failures', () => {
  expect(countRedials(5_000, 60_000)).toEqual([0, 0, 0]);
});
