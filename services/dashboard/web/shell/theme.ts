/** Light or dark. The page follows the system unless the user has chosen the opposite. */

const themeKey = 'shoal.theme';

export function applyTheme(): void {
  document.documentElement.style.colorScheme = localStorage.getItem(themeKey) ?? '';
}

export function toggleTheme(): void {
  const opposite = matchMedia('(prefers-color-scheme: dark)').matches ? 'light' : 'dark';
  if (localStorage.getItem(themeKey) === opposite) localStorage.removeItem(themeKey);
  else localStorage.setItem(themeKey, opposite);
  applyTheme();
}
