/** Shows the end of each member's log, where slots are proposed, then decided, then executed. */
import type { GroupOverview, MemberOverview, SlotWindow } from './data.ts';
import { Card } from './elements.tsx';
import { formatCount, formatInteger } from './format.ts';
import { currentReport } from './membership.ts';

const cellCount = 32;
const executedCellsMax = 12;

export function Slots({ overview }: { overview: GroupOverview }) {
  const legend = (
    <div class="legend">
      <span>
        <i class="executed" />
        Executed
      </span>
      <span>
        <i class="decided" />
        Decided
      </span>
      <span>
        <i class="proposed" />
        Proposed
      </span>
    </div>
  );
  return (
    <Card title="Slot window" class="slots" aside={legend}>
      <ul tabIndex={0} aria-label="Slots of each member">
        {overview.members.map((member) => (
          <Row key={member.id} member={member} isLeader={member.id === overview.leader} />
        ))}
      </ul>
    </Card>
  );
}

/**
 * Each row has its own axis. Members report at different instants, so a shared axis would show a
 * lag that does not exist.
 */
function Row({ member, isLeader }: { member: MemberOverview; isLeader: boolean }) {
  const slots = member.report?.slots;
  if (slots === undefined)
    return (
      <li>
        <strong>Member {member.id}</strong>
        <small>No report</small>
      </li>
    );
  const { first, inFlightMax } = slots;
  // A follower's lag refers to its last status reply, which can be newer than its report.
  const { executedThrough = slots.executedThrough } = isLeader ? slots : member;
  // A follower that is behind has not learned of the newest decisions, but its lag includes them.
  const lagSlots = isLeader ? 0 : (member.lagSlots ?? 0);
  const decidedThrough = Math.max(slots.decidedThrough, executedThrough + lagSlots);
  const proposedThrough = Math.max(slots.proposedThrough, decidedThrough);
  const isCurrent = currentReport(member) !== undefined;
  return (
    <li class={isCurrent ? '' : 'stale'}>
      <strong>
        Member {member.id}
        {!isCurrent && ' (stale)'}
      </strong>
      <small>
        Executed <b>{formatInteger(executedThrough)}</b> · decided{' '}
        <b>{formatInteger(decidedThrough)}</b>
        {isLeader && (
          <>
            {' '}
            · proposed&nbsp;<b>{formatInteger(proposedThrough)}</b>
          </>
        )}
      </small>
      <div class="cells" aria-hidden="true">
        {listCells({ ...slots, executedThrough, decidedThrough, proposedThrough }).map((stage) => (
          <i class={stage} />
        ))}
      </div>
      <small>Log starts at slot {formatInteger(first)}</small>
      <small>
        {formatCount(decidedThrough - executedThrough, 'slot')} to execute
        {isLeader && `, ${proposedThrough - decidedThrough} of ${inFlightMax} in flight`}
      </small>
    </li>
  );
}

/** A cell is one slot, unless the slots that are not executed would not fit. */
function listCells({ executedThrough, decidedThrough, proposedThrough }: SlotWindow): string[] {
  const pendingCellsMax = cellCount - executedCellsMax - 1;
  const slotsPerCell = Math.max(1, (proposedThrough - executedThrough) / pendingCellsMax);
  const executedEnd = Math.min(executedThrough, executedCellsMax);
  const decidedEnd = executedEnd + Math.ceil((decidedThrough - executedThrough) / slotsPerCell);
  const proposedEnd = decidedEnd + Math.ceil((proposedThrough - decidedThrough) / slotsPerCell);
  return new Array<string>(cellCount)
    .fill('')
    .fill('proposed', 0, proposedEnd)
    .fill('decided', 0, decidedEnd)
    .fill('executed', 0, executedEnd);
}
