/** Runs examples/seat-reservation on Kubernetes as its README says, and deploys a change to it. */
import assert from 'node:assert/strict';
import { randomInt, randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import { memberIds } from '../../cluster/deployments.ts';
import { Customers, post, seatsPerRound } from '../examples/customers.ts';
import { FakeMailService } from '../examples/fake-mail-service.ts';
import { apiServerAddress } from './control-plane.ts';
import type { Kubelet } from './kubelet.ts';
import { type Checks, KubernetesChecks } from './kubernetes.ts';
import { editFile } from './seat-images.ts';

export class SeatChecks extends KubernetesChecks {
  readonly #folder: string;
  readonly #mail = new FakeMailService();
  readonly #customers = new Customers(() => this.#serviceUrl);
  #serviceUrl = '';

  constructor(kubelet: Kubelet, folder: string) {
    const guide = join(folder, 'README.md');
    super(kubelet, { name: 'seats', namespace: 'seats', folder, guide, peerPort: 7001 });
    this.#folder = folder;
  }

  protected override async apply(): Promise<void> {
    const MAIL_URL = await this.#mail.listen(apiServerAddress);
    // Each sale waits for abandoned holds to expire. A hold must still outlast a slow request.
    Object.assign(process.env, { MAIL_URL, MAIL_KEY: 'secret', HOLD_MS: '5000' });
    await super.apply();
  }

  protected ownChecks(): Checks {
    return { 'a rolling deploy changes a handler during a sale': () => this.#deploy() };
  }

  /** A round of seats goes on sale before the deploy, after it, and as each pod stops. */
  async #deploy(): Promise<void> {
    const { host, port } = await this.proxyService();
    this.#serviceUrl = `http://${host}:${port}`;
    assert.match(await (await fetch(this.#serviceUrl)).text(), /^<!doctype html>/);
    const customers = this.#customers;
    const { bookings } = customers;
    const sell = async (): Promise<void> => {
      customers.onSale += seatsPerRound;
      await pWaitFor(() => bookings.size === customers.onSale, waitOptions('the seats to sell'));
    };
    const load = Array.from({ length: 6 }, () => customers.shop());
    await sell();
    load.push(...Array.from({ length: 6 }, () => this.#repeatBookings()));

    const before = (await this.status(1)).release?.active;
    editFile(join(this.#folder, 'kubernetes.yaml'), /image: seats:1/, 'image: seats:2');
    const sales: Promise<void>[] = [];
    let soldByOldRelease: number[] = [];
    await this.rollOut('apply', ({ phase, pod }) => {
      if (phase === 'stopping') sales.push(sell());
      // Until the second new pod has started, no majority has the new release.
      else if (pod.metadata.name === 'seats-2') soldByOldRelease = [...bookings.keys()];
    });
    await Promise.all(sales);
    await pWaitFor(() => this.#runOwnRelease(), waitOptions('the new release', 250));
    assert.notEqual((await this.status(1)).release?.active, before);
    await sell();
    customers.isOpen = false;
    await Promise.all(load);
    console.log(
      `  ${customers.requests} requests for seats, of which ${customers.failures} failed`,
    );

    const isLowerCase = (seat: number) => bookings.get(seat)?.email.endsWith('@example.com');
    assert(soldByOldRelease.length >= seatsPerRound);
    assert.deepEqual(soldByOldRelease.filter(isLowerCase), []);
    const lastRound = Array.from({ length: seatsPerRound }, (_, i) => customers.onSale - i);
    assert.deepEqual(lastRound.filter(isLowerCase), lastRound);
  }

  /** Keeps commands in flight between the sales. Each one checks an acknowledged booking. */
  async #repeatBookings(): Promise<void> {
    while (this.#customers.isOpen) {
      const bookings = [...this.#customers.bookings.values()];
      await this.#customers.repeat(bookings[randomInt(bookings.length)] ?? assert.fail());
      await sleep(60); // Sets the rate.
    }
  }

  async #runOwnRelease(): Promise<boolean> {
    const statuses = await Promise.all(memberIds.map((id) => this.status(id)));
    return statuses.every(({ release }) => release?.active === release?.own);
  }

  protected async expectWriteToFail(id: number): Promise<void> {
    const { status } = await post(this.#urlOf(id), 'holds', { seat: 120, token: randomUUID() });
    assert.equal(status, 503);
  }

  /** A member answers from its own state, in which the old release's bookings must be unchanged. */
  protected async checkWrites(): Promise<void> {
    const bookings = [...this.#customers.bookings.values()];
    for (const id of memberIds) {
      await Promise.all(bookings.map((one) => this.#customers.repeat(one, this.#urlOf(id))));
    }
    const sold = await Promise.all(memberIds.map((id) => this.#readSoldSeats(id)));
    assert.equal(sold[0]?.length, bookings.length);
    assert.deepEqual(sold, [sold[0], sold[0], sold[0]]);
    const hasSentAll = async (): Promise<boolean> =>
      (await this.status(1)).effects.every(({ pending }) => pending === 0);
    await pWaitFor(hasSentAll, waitOptions('the emails', 250));
    this.#customers.checkEmails(this.#mail.sent.values());
  }

  async #readSoldSeats(id: number): Promise<number[]> {
    let text = '';
    for await (const bytes of (await fetch(`${this.#urlOf(id)}/seats`)).body ?? []) {
      text += Buffer.from(bytes).toString();
      if (text.includes('\n\n')) break;
    }
    return JSON.parse(text.slice('data: '.length, text.indexOf('\n\n'))).sold;
  }

  #urlOf(id: number): string {
    return `http://${this.pod(id).address}:8000`;
  }
}
