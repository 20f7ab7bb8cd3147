/** Makes the navigation from the manual's index, so that only the index lists the pages. */
import type { Pages } from './pages.ts';

export interface Group {
  readonly text: string;
  readonly collapsed: boolean;
  readonly items: { readonly text: string; readonly link: string }[];
}

function headingOf(text: string): string {
  return /^#+ (.*)/m.exec(text)?.[1] ?? '';
}

/** Each section with links becomes a group. A page that several sections name goes to the last. */
export function sidebarOf(pages: Pages): Group[] {
  const sections = String(pages.get('index.md')).split(/^(?=#)/m);
  const groups = sections.map((section, index) => {
    const later = sections.slice(index + 1).join();
    const links = section.match(/(?<=\]\()\/[^)#]+/g) ?? [];
    const items = links
      .filter((link) => !later.includes(`](${link})`))
      .map((link) => ({ text: headingOf(String(pages.get(link.slice(1)))), link }));
    return { text: index === 0 ? 'Start' : headingOf(section), collapsed: index > 0, items };
  });
  return groups.filter(({ items }) => items.length > 0);
}
