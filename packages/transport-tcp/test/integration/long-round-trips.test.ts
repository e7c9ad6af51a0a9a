/** Tests links with default timeouts and round trips of 2 s, on a manual clock. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { ManualClock } from '../client-helpers.ts';
import { closeAll, openTestPeer } from '../peer-helpers.ts';
import { memberTls } from '../tls/helpers.ts';

afterEach(closeAll);

/** A proxy that delays everything by `oneWayMs`, including TCP's own handshake. */
class SlowNetwork {
  /** Its wall clock is real, because certificates are checked against it. */
  readonly clock = Object.assign(new ManualClock(), { wallMs: () => Date.now() });
  readonly sockets = new Set<Socket>();
  oneWayMs = 0;
  #pending: { readonly atMs: number; readonly run: () => void }[] = [];

  async openProxyTo(address: string): Promise<string> {
    const server = createServer({ noDelay: true }, (inbound) => {
      const port = Number(address.split(':').at(-1));
      const acceptedAtMs = this.clock.nowMs() + 3 * this.oneWayMs;
      let outbound: Socket | undefined;
      const open = (): void => {
        outbound = connect({ host: '127.0.0.1', port, noDelay: true });
        this.#forward(outbound, () => inbound, 0);
      };
      this.#pending.push({ atMs: acceptedAtMs, run: open });
      this.#forward(inbound, () => outbound, acceptedAtMs);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  #forward(from: Socket, to: () => Socket | undefined, notBeforeMs: number): void {
    const later = (run: () => void): void =>
      void this.#pending.push({
        atMs: Math.max(notBeforeMs, this.clock.nowMs() + this.oneWayMs),
        run,
      });
    from.on('data', (bytes) => later(() => to()?.write(bytes)));
    from.on('close', () => later(() => to()?.destroy()));
    from.on('error', () => {});
    this.sockets.add(from);
  }

  async advance(ms: number): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 25) {
      this.clock.advance(25);
      const due = this.#pending.filter(({ atMs }) => atMs <= this.clock.nowMs());
      this.#pending = this.#pending.filter((action) => !due.includes(action));
      for (const { run } of due) run();
      for (let i = 0; i < 10; i++) await setImmediate();
    }
  }
}

describe.each(['plaintext', 'TLS'])('with %s', (mode) => {
  test.each([
    { start: 'from the start', oneWayMs: 1_000, dialers: 1 },
    { start: 'while both sides dial', oneWayMs: 1_000, dialers: 2 },
    { start: 'suddenly', oneWayMs: 0, dialers: 1 },
  ])('a link stays up if round trips take 2 s $start', async ({ dialers, oneWayMs }) => {
    const network = new SlowNetwork();
    const open = async (id: number) =>
      openTestPeer(id, {
        clock: network.clock,
        // Looking up an account takes real time, in which this clock would run far ahead.
        allowPlaintext: true,
        ...(mode === 'TLS' && { tls: await memberTls(id) }),
      });
    const [one, two] = [await open(1), await open(2)];
    const [toOne, toTwo] = [
      await network.openProxyTo(one.address),
      await network.openProxyTo(two.address),
    ];
    try {
      network.oneWayMs = oneWayMs;
      one.setPeers({ id: 2, address: toTwo });
      if (dialers === 2) two.setPeers({ id: 1, address: toOne });
      await network.advance(20_000);
      network.oneWayMs = 1_000;
      // The receiver of these frames has no reason to ping, and the sender's pings return too late.
      for (let i = 0; i < 20; i++) {
        one.send(2, 'frame');
        await network.advance(500);
      }
      expect([one.peerEvents, two.peerEvents]).toEqual([['up 2'], ['up 1']]);

      network.oneWayMs = Infinity;
      await network.advance(/* in transit */ 1_000 + /* deadAfterMs */ 3_000 + 500);
      expect([one.up.size, two.up.size]).toEqual([0, 0]);
    } finally {
      for (const socket of network.sockets) socket.destroy();
      await network.advance(500);
    }
  });
});
