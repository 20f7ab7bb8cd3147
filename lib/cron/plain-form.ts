/** Rewrites common spellings of cron expressions to the ones that every cron reads. */

/** The last minute, hour, day of the month, month and day of the week. */
const lastValues = ['59', '23', '31', '12', '6'];
const lastNames = ['', '', '', 'DEC', 'SAT'];

/**
 * Removes spaces around the expression, and turns tabs into spaces, `@Daily` into `@daily`, and a
 * step from a start, such as `5/15`, into a range: `5-59/15`. Any other text stays as it is.
 */
export function plainCronForm(text: string): string {
  let field = -1;
  return text
    .trim()
    .replace(/^@[a-z]+$/i, (word) => word.toLowerCase())
    .replaceAll('\t', ' ')
    .replace(/\S+/g, (values) => {
      field++;
      return values.replace(/(?<=^|,)(\d+|[a-z]{3})(?=\/\d)/gi, (start) => {
        const last = (/\d/.test(start) ? lastValues : lastNames)[field];
        return last ? `${start}-${last}` : start;
      });
    });
}
