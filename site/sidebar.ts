/** Makes the navigation from the manual's index, so that only the index lists the pages. */
import type { Pages } from './pages.ts';

export interface Item {
  readonly text: string;
  readonly link?: string;
  readonly collapsed?: boolean;
  readonly items?: Item[];
}

function headingOf(text: string): string {
  return /^#+ (.*)/m.exec(text)?.[1] ?? '';
}

function sectionsOf(pages: Pages, path: string): string[] {
  return String(pages.get(path))
    .split(/^(?=## )/m)
    .slice(1);
}

/** A chapter lists its guides, and then its pages of rules, which often have the same titles. */
function withRules(items: Item[]): Item[] {
  const rules = items.filter(({ link }) => link?.startsWith('/reference/'));
  return [...items.filter((item) => !rules.includes(item)), { text: 'Rules', items: rules }];
}

/** Each section of the index becomes a group, and so does that on the internals in CONTRIBUTING. */
export function sidebarOf(pages: Pages): Item[] {
  const internals = sectionsOf(pages, 'repository/CONTRIBUTING.md').filter(
    (section) => headingOf(section) === 'Internals',
  );
  return [...sectionsOf(pages, 'index.md'), ...internals].map((section, index) => {
    const items = [...new Set(section.match(/(?<=\]\()\/[^)#]+/g))].map((link) => ({
      text: headingOf(String(pages.get(link.slice(1)))),
      link,
    }));
    const isChapter = section.includes('| guide | rules |');
    return {
      text: headingOf(section),
      collapsed: index > 0,
      items: isChapter ? withRules(items) : items,
    };
  });
}
