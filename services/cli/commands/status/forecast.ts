/** Renders the screen of `shoal status --without`. Pure. */
import { visible } from '#lib/text/visible';
import type { ForecastJson, LossEffectJson } from '#services/api-types/status';
import type { Style } from '#services/terminal/streams';

const labels = { continues: 'continues', pauses: 'pauses', stops: 'STOPS' } as const;
const tones = { continues: 'good', pauses: 'doubtful', stops: 'bad' } as const;
const labelWidth = 'continues  '.length;
const limits =
  'This knows neither real memory use, nor DNS, nor what a service needs from others, nor which nodes have an image without a digest.';

function effectLines(effect: LossEffectJson, nameWidth: number, style: Style): string[] {
  const name = `  ${visible(effect.Object.Name).padEnd(nameWidth)}  `;
  const label = style.paint(tones[effect.Outcome], labels[effect.Outcome].padEnd(labelWidth));
  const margin = ' '.repeat(name.length + labelWidth);
  const [first, ...rest] = style.wrap(visible(effect.Detail), margin.length);
  return [`${name}${label}${first}`, ...rest.map((line) => margin + line)];
}

/** Without `showsAll`, it leaves out what continues. */
export function renderForecast({ Nodes }: ForecastJson, showsAll: boolean, style: Style): string {
  const blocks = Nodes.map(({ Name, Effects }) => {
    const shown = Effects.filter(({ Outcome }) => showsAll || Outcome !== 'continues');
    const width = Math.max(...shown.map((effect) => visible(effect.Object.Name).length));
    const verdict = Effects.some(({ Outcome }) => Outcome === 'stops')
      ? style.paint('bad', 'something stops')
      : style.paint('good', 'nothing stops for good');
    return [
      `Without ${visible(Name)}, ${verdict}.`,
      ...shown.flatMap((effect) => effectLines(effect, width, style)),
    ];
  });
  const note = style.wrap(limits, 0).map((line) => style.paint('faint', line));
  return [...blocks, note].map((lines) => `${lines.join('\n')}\n`).join('\n');
}
