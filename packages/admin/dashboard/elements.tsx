/** The small components that all parts of the dashboard share. */
import type { ComponentChildren } from 'preact';

export type Tone = 'good' | 'warning' | 'bad' | 'neutral';

const circle = 'M8 1.5a6.5 6.5 0 1 0 0 13a6.5 6.5 0 1 0 0-13';
/** Each tone has its own shape, so that no information depends on color. */
const iconPaths = {
  good: `${circle}M5.2 8.2l2 2l3.6-4`,
  warning: 'M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5v.1',
  bad: `${circle}M5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4`,
  neutral: `${circle}M8 7.5v3.5M8 5v.1`,
  election: 'M3.5 14V2.5h9l-2 3l2 3h-9',
  snapshot: 'M2 3h12v3H2zM3 6v7h10V6M6.5 9h3',
  membership: 'M8 2a3 3 0 1 0 0 6a3 3 0 1 0 0-6M2.5 14c1-5 10-5 11 0',
  connection: 'M2 5h11l-2.5-2.5M14 11H3l2.5 2.5',
  alarm: 'M2.5 11.5h11L12 9V6a4 4 0 0 0-8 0v3zM7 14h2',
  health: 'M1.5 8h3l2-4.5l3 9l2-4.5h3',
  gap: 'M5.5 3v10M10.5 3v10',
  theme: `${circle}v13M8 5h5.5M8 8h6.5M8 11h5.5`,
};

export function Icon({ name }: { name: keyof typeof iconPaths }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={iconPaths[name]} />
    </svg>
  );
}

export function Status({ tone, children }: { tone: Tone; children: ComponentChildren }) {
  return (
    <span class={`status ${tone}`}>
      <Icon name={tone} />
      {children}
    </span>
  );
}

export function Notice({ tone, children }: { tone: Tone; children: ComponentChildren }) {
  return (
    <div class={`notice ${tone}`}>
      <Icon name={tone} />
      <div>{children}</div>
    </div>
  );
}

interface CardProps {
  readonly title: string;
  readonly class?: string;
  /** Shown next to the title. */
  readonly aside?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Card({ title, aside, children, class: className = '' }: CardProps) {
  return (
    <section class={`card ${className}`} aria-label={title}>
      <header>
        <h2>{title}</h2>
        {aside}
      </header>
      {children}
    </section>
  );
}

interface ButtonProps {
  readonly class?: string;
  /** The accessible name, if the text is ambiguous. It must contain the text. */
  readonly label?: string;
  readonly isDisabled?: boolean;
  readonly onClick: () => void;
  readonly children: ComponentChildren;
}

/** The second click of a double click may hit a button that has just appeared or changed. */
export const isRepeatedClick = (event: MouseEvent): boolean => event.detail > 1;

/** Uses `aria-disabled`, because `disabled` would take the focus away when the data changes. */
export function Button({ label, isDisabled = false, onClick, ...rest }: ButtonProps) {
  return (
    <button
      type="button"
      aria-label={label}
      aria-disabled={isDisabled}
      onClick={(event) => {
        if (!isDisabled && !isRepeatedClick(event)) onClick();
      }}
      {...rest}
    />
  );
}
