/** Lines like those of a web server, which cost as much to compress and search as real ones. */

/** The mean size of a line. */
export const accessLineBytes = 120;

/** A shell command that writes about this many bytes of lines to `/lines`. */
export function makeAccessLines(bytes: number): string {
  const format = [
    '10.0.%d.%d - - [09/Jan/2027:13:%02d:%02d +0000] \\"GET /%s/%d HTTP/1.1\\" %d %d',
    '\\"Mozilla/5.0\\" id=%08x%08x\\n',
  ].join(' ');
  const values = 'r(4), r(250), i / 6000 % 60, i / 100 % 60, p[1 + r(4)], r(5000), s[1 + r(5)]';
  const program = `function r(n) { return int(rand() * n) }
    BEGIN {
      split("orders api/items static/css login", p); split("200 200 200 302 404", s)
      for (i = 0; i < ${Math.round(bytes / accessLineBytes)}; i++)
        printf "${format}", ${values}, r(9000), r(2147483647), r(2147483647)
    }`;
  return `awk '${program}' >/lines`;
}
