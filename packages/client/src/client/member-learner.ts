/** Fetches the members' addresses, once for each configuration that a replica reports. */
import type { Clock, Logger, ReplicaStatus } from '@rsl/core';
import {
  type ClientResponse,
  internalTimeoutMs,
  parseJsonObject,
  type RequestBody,
} from '../protocol/client-messages.ts';
import type { ReplicaConnection } from './connection/replica-connection.ts';

export interface MemberLearnerParts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly connection: ReplicaConnection;
  readonly request: (body: RequestBody, deadlineMs: number) => Promise<ClientResponse>;
}

export class MemberLearner {
  readonly #parts: MemberLearnerParts;
  #isLearning = false;

  constructor(parts: MemberLearnerParts) {
    this.#parts = parts;
  }

  /** Call after each welcome and leader hint. Never rejects. */
  async learn(): Promise<void> {
    const { clock, connection, logger, request } = this.#parts;
    const configuration = connection.knownMembers.unlearnedConfiguration;
    if (configuration === undefined || this.#isLearning) return;
    this.#isLearning = true;
    try {
      const { bytes } = await request({ what: 'status' }, clock.nowMs() + internalTimeoutMs);
      const status = parseJsonObject(bytes) as unknown as ReplicaStatus;
      if (status.groupId === connection.groupId) connection.knownMembers.onStatus(status);
    } catch (err) {
      // The next welcome or leader hint starts another attempt.
      logger.debug({ err }, "failed to learn the members' addresses");
    }
    this.#isLearning = false;
    if (connection.knownMembers.unlearnedConfiguration !== configuration) void this.learn();
  }
}
