/** Tests examples/seat-reservation over HTTP, with `connect`, and in a browser. */
import { randomInt, randomUUID } from 'node:crypto';
import { connect, defineMachine } from '@rsl/node';
import pWaitFor from 'p-wait-for';
import { expect, onTestFinished, test } from 'vitest';
import { createPage } from '../../../cluster/integration/browser.ts';
import { Customers, post, seatsPerRound } from '../customers.ts';
import { FakeMailService } from '../fake-mail-service.ts';
import { type SeatServer, startSeatServers } from '../seat-servers.ts';

interface Seats {
  readonly held: readonly number[];
  readonly sold: readonly number[];
}

/** Only gives clients their types. The example's imports do not resolve inside this repository. */
const theater = defineMachine({
  state: (): Seats => ({ held: [], sold: [] }),
  commands: { nothing() {} },
  queries: { seats: (seats) => seats },
});

const neverMs = 3_600_000;
const sorted = (seats: Iterable<number>): number[] => [...seats].sort((a, b) => a - b);

/** Tasks that run in the background. The failure of one, or of a server, ends every wait. */
class Background {
  readonly #servers: readonly SeatServer[];
  #failure: unknown;

  constructor(servers: readonly SeatServer[]) {
    this.#servers = servers;
    onTestFinished(() => void (this.#failure ??= new Error('the test has ended')));
  }

  run(task: Promise<void>): Promise<void> {
    return task.catch((error: unknown) => void (this.#failure ??= error));
  }

  check(): void {
    const failure = this.#failure ?? this.#servers.find(({ crash }) => crash)?.crash;
    if (failure !== undefined) throw failure;
  }

  async until(condition: () => boolean | Promise<boolean>): Promise<void> {
    const isDone = (): boolean | Promise<boolean> => {
      this.check();
      return condition();
    };
    await pWaitFor(isDone, { interval: 5 });
  }
}

/** Remembers the newest result of a watch, and checks that a sold seat stays sold. */
class Watcher {
  latest: Seats = { held: [], sold: [] };

  async follow(results: AsyncIterable<Seats>): Promise<void> {
    for await (const seats of results) {
      expect(this.latest.sold.filter((seat) => !seats.sold.includes(seat))).toEqual([]);
      expect(seats.held.filter((seat) => seats.sold.includes(seat))).toEqual([]);
      this.latest = seats;
    }
  }
}

/** Yields the server-sent events of one connection. A broken connection ends them. */
async function* readEvents({ url }: SeatServer): AsyncGenerator<Seats> {
  let unread = '';
  try {
    for await (const bytes of (await fetch(`${url}/seats`)).body ?? []) {
      const events = (unread + Buffer.from(bytes).toString()).split('\n\n');
      unread = events.pop() ?? '';
      for (const event of events) yield JSON.parse(event.replace(/^data: /, '')) as Seats;
    }
  } catch (error) {
    if (!(error instanceof TypeError)) throw error; // `fetch` reports network errors as TypeError.
  }
}

function connectClient(servers: readonly SeatServer[], connectTo: 'any' | 'leader') {
  const addresses = servers.map(({ address }) => address);
  const client = connect({ machine: theater, addresses, connectTo });
  onTestFinished(() => client.close());
  return client;
}

/** Watches through each server's events, reconnecting like a browser, and through two clients. */
function startWatchers(servers: readonly SeatServer[], background: Background): Watcher[] {
  async function* reconnecting(server: SeatServer): AsyncGenerator<Seats> {
    for (;;) {
      await background.until(() => server.isUp);
      yield* readEvents(server);
    }
  }
  const watches = (['leader', 'any'] as const).map((connectTo) => {
    return connectClient(servers, connectTo).watch.seats(undefined, { timeoutMs: neverMs });
  });
  return [...servers.map(reconnecting), ...watches].map((results) => {
    const watcher = new Watcher();
    void background.run(watcher.follow(results));
    return watcher;
  });
}

test('seats, emails and watches stay correct while the leader is killed three times', async () => {
  const mail = new FakeMailService();
  onTestFinished(() => mail.close());
  const settings = { HOLD_MS: '1000', MAIL_URL: await mail.listen() };
  const servers = await startSeatServers(3, settings, onTestFinished);
  const background = new Background(servers);
  const client = connectClient(servers, 'leader');
  const status = () => client.status({ timeoutMs: neverMs });
  const watchers = startWatchers(servers, background);
  const customers = new Customers(() => {
    background.check();
    const running = servers.filter(({ isUp }) => isUp);
    return running[randomInt(running.length)]?.url ?? '';
  });
  onTestFinished(() => void (customers.isOpen = false));
  const { bookings } = customers;
  const untilSoldOut = (): Promise<void> =>
    background.until(
      () =>
        bookings.size === customers.onSale &&
        watchers.every(({ latest }) => latest.sold.length === customers.onSale),
    );

  customers.onSale = seatsPerRound;
  const shopping = Array.from({ length: 6 }, () => background.run(customers.shop()));
  await untilSoldOut();
  const interruptedKeys: string[] = [];
  for (let kills = 0; kills < 3; kills += 1) {
    // The leader dies amid a sale, and before it learns that one of its emails was sent.
    const unanswered = (mail.unanswered = new Set());
    customers.onSale += seatsPerRound;
    let leader: SeatServer | undefined;
    await background.until(async () => {
      if (unanswered.size > 0) leader = servers[((await status()).leader ?? 0) - 1];
      return leader !== undefined;
    });
    await leader?.stop('SIGKILL');
    interruptedKeys.push(...unanswered);
    mail.unanswered = undefined;
    await leader?.start();
    await untilSoldOut();
  }
  customers.isOpen = false;
  await Promise.all(shopping);
  expect(customers.abandoned.size).toBeGreaterThan(0); // Their holds expired, for all were sold.

  // Each acknowledged booking is in the state, and repeating it changes nothing.
  await Promise.all([...bookings.values()].map((booking) => customers.repeat(booking)));
  await background.until(async () => {
    await client.queries.seats(undefined, { timeoutMs: neverMs });
    return (await status()).effects.every(({ pending }) => pending === 0);
  });
  customers.checkEmails(mail.sent.values());
  for (const key of interruptedKeys) expect(mail.attempts.get(key)).toBeGreaterThan(1);

  // A hold also expires when no command follows it.
  const late = { seat: 120, token: randomUUID(), email: 'late@example.com' };
  expect(await customers.post('holds', late)).toMatchObject({ status: 200 });
  const read = () => client.queries.seats(undefined, { timeoutMs: neverMs });
  await background.until(async () => (await read()).held.length === 0);
  expect(await customers.post('bookings', late)).toMatchObject({ status: 409 });

  const final = await read();
  expect(sorted(final.sold)).toEqual(sorted(bookings.keys()));
  await background.until(() => watchers.every(({ latest }) => latest.held.length === 0));
  for (const { latest } of watchers) expect(latest).toEqual(final);

  // The open streams do not prevent a shutdown.
  background.check();
  expect(await Promise.all(servers.map((server) => server.stop('SIGTERM')))).toEqual([0, 0, 0]);
}, 600_000); // Only detects a hang. The test starts six processes, which is slow on a busy machine.

async function startSingleServer(): Promise<SeatServer> {
  const [server] = await startSeatServers(1, { HOLD_MS: `${neverMs}` }, onTestFinished);
  return server as SeatServer;
}

test('a bad request gets a client error, and changes nothing', async () => {
  const server = await startSingleServer();
  const token = randomUUID();
  const requests: [status: number, path: string, args: unknown][] = [
    [400, 'holds', '{'],
    [400, 'holds', 'null'],
    [400, 'holds', `{"__proto__":{"seat":1,"token":"${token}"}}`],
    [400, 'holds', `{"seat":${'['.repeat(400)}${']'.repeat(400)}}`],
    [400, 'holds', { seat: 121, token }],
    [400, 'holds', { seat: 1.5, token }],
    [400, 'holds', { seat: 1, token: '' }],
    [400, 'bookings', { seat: 1, token, email: 'a@example.com\r\nbcc: b@example.com' }],
    [404, 'seats', {}],
    [409, 'bookings', { seat: 1, token, email: 'a@example.com' }],
    [413, 'holds', { seat: 1, token, padding: 'x'.repeat(1_000) }],
  ];
  for (const [status, path, args] of requests) {
    const reply = await post(server.url, path, args);
    expect(reply, JSON.stringify([args, reply])).toMatchObject({ status });
  }
  expect((await readEvents(server).next()).value).toEqual({ held: [], sold: [] });
});

test('the page shows changes, and books a seat although a response is lost', async (context) => {
  const browser = await createPage(context);
  const { page } = browser;
  const server = await startSingleServer();
  await page.goto(server.url);
  await page.getByText('120 of 120 seats are free.').waitFor();
  const other = { seat: 3, token: randomUUID(), email: 'other@example.com' };
  await post(server.url, 'holds', other);
  await browser.button('Seat 3, held').waitFor();
  await post(server.url, 'bookings', other);
  await browser.button('Seat 3, sold').waitFor();
  await post(server.url, 'holds', { ...other, seat: 4 });

  await browser.button('Seat 17, free').click();
  await browser.button('Seat 17, yours').waitFor();
  await page.getByLabel('Email').fill('anna@example.com');
  await page.route(
    '**/bookings',
    async (route) => {
      await route.fetch();
      await route.abort();
    },
    { times: 1 },
  );
  await browser.button('Book').click();
  await page.getByText('Seat 17 is booked.').waitFor();
  const printed = 'email to anna@example.com: Seat 17 is yours. Enjoy the show!';
  await new Background([server]).until(() => server.output.includes(printed));
  expect(browser.errors).toEqual([expect.stringContaining('ERR_FAILED')]);

  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    await browser.expectAccessible();
  }
  await browser.expectToFitPhone();
});
