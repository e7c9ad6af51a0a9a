/** The operations that an admin can request with `POST /api/NAME`. */
import { type Logger, RslError } from '@rsl/core';
import type { GroupOverview, MembersChangeResult } from '@rsl/node/internal';
import * as v from 'valibot';
import type { ActionTarget, AdminUser } from '../api.ts';
import type { ActionName } from '../dashboard-data.ts';
import { HttpError } from './reply.ts';

/** Validates a request's body. `perform` runs the action and describes its result. */
type Action = (input: unknown) => {
  readonly body: object;
  readonly perform: () => Promise<string>;
};

const runningMax = 8;
const replicaId = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535));
const newMemberFields = {
  id: replicaId,
  address: v.pipe(v.string(), v.maxLength(1_024)),
  role: v.optional(v.picklist(['voter', 'observer']), 'voter'),
};

/** HTTP statuses by error code. Any other `RslError` is reported as 503. */
const statusByCode: Partial<Record<RslError['code'], number>> = {
  RSL_INVALID_OPTION: 400,
  RSL_ILLEGAL_CHANGE: 409,
  RSL_TRANSFER_FAILED: 409,
};

export class Actions {
  readonly #actions = new Map<ActionName, Action>();
  readonly #logger: Logger;
  #runningCount = 0;

  constructor(
    { members, replica, snapshots }: ActionTarget,
    overview: () => Promise<GroupOverview>,
    logger: Logger,
  ) {
    this.#logger = logger;
    this.#define('transfer-leadership', { to: v.optional(replicaId) }, async ({ to }) => {
      return `Member ${await replica.transferLeadership(to)} is now the leader.`;
    });
    if (snapshots !== undefined) {
      this.#define('save-snapshot', {}, async () => {
        const { meta } = await snapshots.saveNow();
        return `Member ${replica.id} saved a snapshot of slot ${meta.slot}.`;
      });
    }
    if (members === undefined) return;
    this.#define('add-member', newMemberFields, async ({ address, id, role }) => {
      const before = await overview();
      const result = await members.add({ [id]: address }, { role });
      // A change that is already in effect succeeds without a new configuration.
      if (result.configuration === before.configuration)
        return `Member ${id} is a member already. Nothing was changed.`;
      return `Member ${id} was added.${describeWait(result)}`;
    });
    this.#define('remove-member', { id: replicaId }, async ({ id }) => {
      const before = await overview();
      const result = await members.remove(id);
      if (result.configuration === before.configuration)
        return `There is no member ${id}. Nothing was changed.${describeWait(result)}`;
      return `Member ${id} was removed.${describeWait(result)}`;
    });
  }

  get names(): readonly ActionName[] {
    return [...this.#actions.keys()];
  }

  /** Runs `action`, which must be one of `names`. Resolves with a message for the operator. */
  async run(action: ActionName, input: unknown, user: AdminUser): Promise<string> {
    const { body, perform } = (this.#actions.get(action) as Action)(input);
    if (this.#runningCount >= runningMax)
      throw new HttpError(429, `${runningMax} actions are already running. Retry later.`);
    const fields = { event: 'admin-action', action, body, user: user.name };
    this.#logger.info(fields, 'an admin requested an action');
    this.#runningCount++;
    try {
      return await perform();
    } catch (error) {
      if (!(error instanceof RslError)) throw error;
      const { code, message } = error;
      this.#logger.warn({ ...fields, code, error: message }, "an admin's action failed");
      throw new HttpError(statusByCode[code] ?? 503, `${message} (${code})`);
    } finally {
      this.#runningCount--;
    }
  }

  #define<Fields extends v.ObjectEntries>(
    name: ActionName,
    fields: Fields,
    perform: (body: v.InferOutput<v.StrictObjectSchema<Fields, undefined>>) => Promise<string>,
  ): void {
    const schema = v.strictObject(fields);
    const expected = `Expected an object with the fields { ${Object.keys(fields).join(', ')} }`;
    this.#actions.set(name, (body) => {
      if (Array.isArray(body)) throw new HttpError(400, `${expected}, but got an array.`);
      const result = v.safeParse(schema, body, { abortEarly: true });
      if (result.success) return { body: result.output, perform: () => perform(result.output) };
      const [issue] = result.issues;
      throw new HttpError(400, `${expected}. ${v.getDotPath(issue) ?? 'body'}: ${issue.message}.`);
    });
  }
}

function describeWait({ waitingFor }: MembersChangeResult): string {
  if (waitingFor.length === 0) return '';
  const ids = waitingFor.join(', ');
  return ` Keep any removed member running until these members have caught up: ${ids}.`;
}
