/** Renders the screen of `shoal status --without`. Pure. */
import { visible } from '#lib/text/visible';
import type { ForecastJson, LossEffectJson } from '#services/shared/api-types/status';
import type { Style } from '../../terminal/streams.ts';

const labels = {
  continues: 'continues',
  pauses: 'pauses',
  unknown: 'unknown',
  stops: 'STOPS',
} as const;
const tones = { continues: 'good', pauses: 'doubtful', unknown: 'bad', stops: 'bad' } as const;
const labelWidth = 'continues  '.length;
const limits =
  'This knows neither real memory use, nor DNS, nor what a service needs from others beyond depends_on.';

function outcomeOf({ Outcome, Unknown }: LossEffectJson): keyof typeof labels {
  return Unknown ? 'unknown' : Outcome;
}

function summaryOf(effects: readonly LossEffectJson[], style: Style): string {
  const outcomes = effects.map(outcomeOf);
  if (outcomes.includes('stops')) return style.paint('bad', 'something stops');
  if (outcomes.includes('unknown')) return style.paint('bad', 'something may stop');
  return style.paint('good', 'nothing stops for good');
}

function effectLines(effect: LossEffectJson, nameWidth: number, style: Style): string[] {
  const name = `  ${visible(effect.Object.Name).padEnd(nameWidth)}  `;
  const outcome = outcomeOf(effect);
  const label = style.paint(tones[outcome], labels[outcome].padEnd(labelWidth));
  const margin = ' '.repeat(name.length + labelWidth);
  const [first, ...rest] = style.wrap(visible(effect.Detail), margin.length);
  return [`${name}${label}${first}`, ...rest.map((line) => margin + line)];
}

/** Without `showsAll`, it leaves out what continues. */
export function renderForecast({ Nodes }: ForecastJson, showsAll: boolean, style: Style): string {
  const blocks = Nodes.map(({ Name, Effects }) => {
    const shown = Effects.filter(({ Outcome }) => showsAll || Outcome !== 'continues');
    const width = Math.max(...shown.map((effect) => visible(effect.Object.Name).length));
    return [
      `Without ${visible(Name)}, ${summaryOf(Effects, style)}.`,
      ...shown.flatMap((effect) => effectLines(effect, width, style)),
    ];
  });
  const note = style.wrap(limits, 0).map((line) => style.paint('faint', line));
  return [...blocks, note].map((lines) => `${lines.join('\n')}\n`).join('\n');
}
