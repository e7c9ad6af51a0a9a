/** The content of each action's confirmation dialog: its consequences, fields and request body. */
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { ActionBodies, ActionName, GroupOverview } from './data.ts';
import { Notice } from './elements.tsx';
import { predictQuorum } from './membership.ts';

export type Action =
  | { readonly name: 'save-snapshot' | 'add-member' }
  | { readonly name: 'transfer-leadership' | 'remove-member'; readonly id: number };

interface Confirmation {
  readonly title: string;
  readonly buttonText: string;
  readonly content: ComponentChildren;
  /** True if `content` explains that the group would refuse the action. */
  readonly isRefused?: boolean;
  readonly createBody: (form: FormData) => ActionBodies[ActionName];
}

/** Says why the action cannot succeed now, if it cannot. Only a snapshot needs no quorum. */
export function findObstacle({ name }: Action, overview: GroupOverview): string | undefined {
  const isBlocked = name !== 'save-snapshot' && overview.health.kind === 'unavailable';
  return isBlocked ? 'This action is not possible while the group is unavailable.' : undefined;
}

export function describeAction(action: Action, overview: GroupOverview): Confirmation {
  switch (action.name) {
    case 'transfer-leadership':
      return {
        title: `Make member ${action.id} the leader?`,
        buttonText: 'Transfer leadership',
        content: (
          <p>
            New commands wait briefly while member {action.id} takes over. No acknowledged command
            is lost.
          </p>
        ),
        createBody: () => ({ to: action.id }),
      };
    case 'save-snapshot':
      return {
        title: `Save a snapshot on member ${overview.self}?`,
        buttonText: 'Save snapshot',
        content: (
          <p>
            The member writes its whole state to disk, and may then delete older snapshots and log
            files. Commands can be slower during the save.
          </p>
        ),
        createBody: () => ({}),
      };
    case 'add-member':
      return {
        title: 'Add a member',
        buttonText: 'Add member',
        content: <Addition overview={overview} />,
        createBody: (form) => ({
          id: Number(form.get('member')),
          address: (form.get('address') as string).trim(),
          role: form.get('kind') as 'voter' | 'observer',
        }),
      };
    case 'remove-member':
      return {
        title: `Remove member ${action.id}?`,
        buttonText: 'Remove member',
        content: <Removal id={action.id} overview={overview} />,
        isRefused: !predictRemoval(action.id, overview).hasQuorum,
        createBody: () => ({ id: action.id }),
      };
  }
}

function Addition({ overview }: { overview: GroupOverview }) {
  const configured = overview.members.filter(({ role }) => role !== 'non-member');
  // The prediction must not count the new member twice once it appears in the overview.
  const [initialIds] = useState(configured.map(({ id }) => id));
  const [role, setRole] = useState<'voter' | 'observer'>('voter');
  const others = configured.filter(({ id }) => initialIds.includes(id));
  return (
    <>
      <p>
        Start the new replica first. It receives a copy of all data. This request waits up to a
        minute for it to catch up.
      </p>
      <label>
        ID
        <input
          name="member"
          type="number"
          required
          min={1}
          max={65_535}
          defaultValue={String(Math.max(0, ...initialIds) + 1)}
        />
      </label>
      <label>
        Peer address
        <input
          name="address"
          required
          placeholder="host:port"
          autocapitalize="off"
          spellcheck={false}
        />
      </label>
      <small>
        If clients with sessions use another port, append it: <code>host:port/host:port</code>.
      </small>
      <label>
        Role
        <select name="kind" onChange={(event) => setRole(event.currentTarget.value as typeof role)}>
          <option value="voter">Voter</option>
          <option value="observer">Observer (does not vote)</option>
        </select>
      </label>
      <Quorum {...predictQuorum([...others, { role, isVoting: true }])} />
    </>
  );
}

const predictRemoval = (id: number, { members }: GroupOverview) =>
  predictQuorum(members.filter((member) => member.id !== id));

function Removal({ id, overview }: { id: number; overview: GroupOverview }) {
  return (
    <>
      <p>
        Member {id} will leave the group and stop serving clients.
        {id === overview.leader && ' It is the leader, so another voter must take over.'}
        {id === overview.self &&
          ' It provides the data on this page, so you may have to open another member’s dashboard.'}
      </p>
      <Quorum {...predictRemoval(id, overview)} />
    </>
  );
}

function Quorum({ isAtRisk, text }: { isAtRisk: boolean; text: string }) {
  return <Notice tone={isAtRisk ? 'warning' : 'neutral'}>{text}</Notice>;
}
