/** Selects the light or dark theme. It follows the system setting unless the user overrides it. */
import { useLayoutEffect, useState } from 'preact/hooks';

export type Theme = 'light' | 'dark';

const storageKey = 'rsl-theme';
const prefersDark = matchMedia('(prefers-color-scheme: dark)');
const systemTheme = (): Theme => (prefersDark.matches ? 'dark' : 'light');

/** Returns the theme, and a function that switches to the other one. */
export function useTheme(): [Theme, () => void] {
  const [theme, setTheme] = useState(loadTheme);
  useLayoutEffect(() => prefersDark.addEventListener('change', () => setTheme(loadTheme())), []);
  useLayoutEffect(() => document.documentElement.setAttribute('data-theme', theme), [theme]);
  const toggle = (): void => {
    const other = theme === 'dark' ? 'light' : 'dark';
    setTheme(other);
    if (other === systemTheme()) openStorage()?.removeItem(storageKey);
    else openStorage()?.setItem(storageKey, other);
  };
  return [theme, toggle];
}

function loadTheme(): Theme {
  const stored = openStorage()?.getItem(storageKey);
  return stored === 'light' || stored === 'dark' ? stored : systemTheme();
}

/** Returns undefined if the browser blocks site data. */
function openStorage(): Storage | undefined {
  try {
    return localStorage;
  } catch {
    return undefined;
  }
}
