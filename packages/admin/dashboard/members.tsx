/** The table of members, with the buttons that open the actions. */
import type { ActionName, DashboardData, GroupOverview, MemberOverview } from './data.ts';
import { type Action, findObstacle } from './actions.tsx';
import { Button, Card, Icon, Status } from './elements.tsx';
import {
  dayMs,
  formatAge,
  formatBytes,
  formatCount,
  formatDate,
  formatInteger,
  unknown,
} from './format.ts';
import { currentReport } from './membership.ts';
import { describeVersions, type VersionPart } from './versions.ts';

const expiryWarningMs = 30 * dayMs;

interface Props {
  readonly data: DashboardData;
  readonly isStale: boolean;
  readonly onAction: (action: Action) => void;
}

interface CellProps {
  readonly member: MemberOverview;
  readonly overview: GroupOverview;
}

const columns = Object.entries({ Role, Health, Lag, Version, Disk, Snapshot, Certificate });
const rowActions: readonly ActionName[] = ['transfer-leadership', 'remove-member'];

const isOffered = (action: Action, { data, isStale }: Props): boolean =>
  !isStale && findObstacle(action, data.overview) === undefined;

export function Members(props: Props) {
  const { overview, actions } = props.data;
  const hasRowActions = rowActions.some((name) => actions.includes(name));
  const button = (name: 'save-snapshot' | 'add-member', text: string) =>
    actions.includes(name) && (
      <Button isDisabled={!isOffered({ name }, props)} onClick={() => props.onAction({ name })}>
        {text}
      </Button>
    );
  const buttons = (
    <div class="buttons">
      {button('save-snapshot', 'Save snapshot')}
      {button('add-member', 'Add member')}
      {actions.length === 0 && <small>Actions need the admin role.</small>}
    </div>
  );
  return (
    <Card title="Members" class="members" aside={buttons}>
      <table>
        <thead>
          <tr>
            <th class="member">Member</th>
            {columns.map(([name]) => (
              <th key={name} class={name.toLowerCase()}>
                {name}
              </th>
            ))}
            {hasRowActions && <th class="actions">Actions</th>}
          </tr>
        </thead>
        <tbody>
          {overview.members.map((member) => (
            <tr key={member.id} class={currentReport(member) ? '' : 'outdated'}>
              <th scope="row">
                Member {member.id} <small>{member.address}</small>
              </th>
              {columns.map(([name, Cell]) => (
                <td key={name} data-label={name}>
                  <Cell member={member} overview={overview} />
                </td>
              ))}
              {hasRowActions && <RowActions {...props} member={member} />}
            </tr>
          ))}
        </tbody>
      </table>
    </Card>
  );
}

function RowActions(props: Props & { member: MemberOverview }) {
  const { data, onAction, member } = props;
  const { id, role, isVoting } = member;
  const canTakeOver = isVoting && id !== data.overview.leader;
  return (
    <td class="actions">
      <div class="buttons">
        {data.actions.includes('transfer-leadership') && (
          <Button
            label={`Make leader: member ${id}`}
            isDisabled={!canTakeOver || !isOffered({ name: 'transfer-leadership', id }, props)}
            onClick={() => onAction({ name: 'transfer-leadership', id })}
          >
            Make leader
          </Button>
        )}
        {data.actions.includes('remove-member') && (
          <Button
            label={`Remove member ${id}`}
            isDisabled={role === 'non-member' || !isOffered({ name: 'remove-member', id }, props)}
            onClick={() => onAction({ name: 'remove-member', id })}
          >
            Remove
          </Button>
        )}
      </div>
    </td>
  );
}

function Role({ member, overview }: CellProps) {
  if (member.id === overview.leader)
    return (
      <span class="badge leader">
        <Icon name="election" />
        Leader
      </span>
    );
  const state = currentReport(member)?.state;
  // The report of a former leader can be a second old.
  const isStateShown = member.role === 'voter' && state !== undefined && state !== 'leader';
  const name = isStateShown ? state : member.role;
  return <span class="badge">{name.charAt(0).toUpperCase() + name.slice(1)}</span>;
}

function Health({ member, overview }: CellProps) {
  const { isVoting, problem, report, reportAgeMs, role } = member;
  const age = (
    <small>
      {reportAgeMs === undefined ? 'No report' : `Last report ${formatAge(reportAgeMs)} ago`}
    </small>
  );
  if (!member.isReachable)
    return (
      <>
        <Status tone="bad">Unreachable</Status>
        {age}
        <small class="line" title={member.lastError}>
          {member.lastError}
        </small>
      </>
    );
  if (problem !== undefined)
    return (
      <>
        <Status tone="warning">{role === 'voter' && !isVoting ? 'Not voting' : 'Impaired'}</Status>
        <small>It {problem}.</small>
      </>
    );
  if (member.isStale)
    return (
      <>
        <Status tone="warning">Stale</Status>
        {age}
      </>
    );
  return (
    <>
      <Status tone="good">{isVoting ? 'Voting' : 'Connected'}</Status>
      {report ? <small>Up {formatAge(overview.atMs - report.startedAtMs)}</small> : age}
    </>
  );
}

function Lag({ member: { lagSlots, catchUp } }: CellProps) {
  return (
    <>
      {lagSlots === undefined ? unknown : formatCount(lagSlots, 'slot')}
      {catchUp && (
        <small>
          <Status tone="warning">Catching up</Status>
        </small>
      )}
    </>
  );
}

/** Takes two lines, which may cut off the last parts. The tooltip has them all. */
function Version({ member, overview }: CellProps) {
  const parts = describeVersions(member, overview);
  const [first, ...rest] = parts;
  if (first === undefined) return unknown;
  const show = ({ isOutlier, text }: VersionPart) =>
    isOutlier ? (
      <mark class="warning">
        <Icon name="warning" /> {text}
      </mark>
    ) : (
      text
    );
  return (
    <div title={parts.map(({ text }) => text).join('\n')}>
      <div class="line">{show(first)}</div>
      <small class="line">{rest.map((part, i) => [i > 0 && ' · ', show(part)])}</small>
    </div>
  );
}

function Disk({ member: { report } }: CellProps) {
  if (report === undefined) return unknown;
  return (
    <>
      {formatBytes(report.disk.freeBytes)} free
      <small>{formatBytes(report.disk.usedBytes)} log</small>
    </>
  );
}

function Snapshot({ member: { report } }: CellProps) {
  if (report === undefined) return unknown;
  if (report.newestSnapshot === undefined) return 'None';
  const { bytes, slot } = report.newestSnapshot;
  return (
    <>
      {formatBytes(bytes)}
      <small>slot {formatInteger(slot)}</small>
    </>
  );
}

function Certificate({ member: { report }, overview }: CellProps) {
  if (report === undefined) return unknown;
  const expiresAtMs = report.certificateExpiresAtMs;
  if (expiresAtMs === undefined) return 'No TLS';
  const leftMs = expiresAtMs - overview.atMs;
  const text = leftMs > 0 ? `${formatAge(leftMs)} left` : 'Expired';
  return (
    <>
      {leftMs > expiryWarningMs ? (
        text
      ) : (
        <Status tone={leftMs > 0 ? 'warning' : 'bad'}>{text}</Status>
      )}
      <small>{formatDate(expiresAtMs)}</small>
    </>
  );
}
